# A boot sector that echoes its serial port and obeys the power button until it receives "!".
        .code16
        .globl _start
        .set SERIAL, 0x3f8
        .set PM1_STATUS, 0x600
        .set PM1_ENABLE, 0x602
        .set PM1_CONTROL, 0x604
        .set POWER_BUTTON, 0x100
        .set POWER_OFF, 0x2000
_start: sti
        mov $POWER_BUTTON, %ax
enable: mov $PM1_ENABLE, %dx
        out %ax, %dx
idle:   hlt
        mov $PM1_STATUS, %dx
        in %dx, %ax
        test $POWER_BUTTON, %ax
        jnz off
        mov $SERIAL + 5, %dx
        in %dx, %al
        test $1, %al
        jz idle
        mov $SERIAL, %dx
        in %dx, %al
        out %al, %dx
        cmp $'!', %al
        jne idle
        xor %ax, %ax
        jmp enable
off:    mov $PM1_CONTROL, %dx
        mov $POWER_OFF, %ax
        out %ax, %dx
        jmp idle
        .org 510
        .word 0xaa55
