"""The quick start and the storage features on the kernel, KVM and AppArmor that users have."""
