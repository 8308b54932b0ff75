// A guest that consists of one EFI program. It keeps a counter in a UEFI variable and another in a
// TPM NV index. At boot it prints both to the serial port; each "+" received there increments them,
// "u" and "t" only one, and "?" prints them again. It powers off when the ACPI power button is
// pressed.
#include <stdint.h>

typedef uint64_t(__attribute__((ms_abi)) * Service)(const void* first, ...);
typedef struct {
    uint32_t first;
    uint16_t second, third;
    uint8_t rest[8];
} Guid;

// Positions in the tables of the UEFI and TCG EFI Protocol specifications, in pointers.
enum { runtime_services = 11, boot_services = 12 };
enum { get_variable = 9, set_variable = 11, reset_system = 13 };
enum { set_watchdog_timer = 32, locate_protocol = 40 };
enum { submit_command = 3 };
enum { console_input = 6, read_key = 1 };
enum { nv_define_space = 0x12a, nv_write = 0x137, nv_read = 0x14e };
enum { owner = 0x40000001, password_session = 0x40000009, nv_index = 0x01000001 };
enum { serial_port = 0x3f8, q35_power_status = 0x600, power_button = 0x100 };

static const Guid tcg2 = {
    0x607f766c, 0x7455, 0x42be, {0x93, 0x0b, 0xe4, 0xd7, 0x6d, 0xb2, 0x72, 0x0f}};
static const Guid vendor = {0x7477696e, 0x7369, 0x4465, {0x80, 0, 0, 0, 0, 0, 0, 1}};
static const uint16_t variable_name[] = u"Counter";

static Service* tpm;
static uint8_t command[64];
static uint8_t response[64];
static uint32_t length;

static void print(const char* text) {
    for (; *text != 0; ++text) {
        __asm__ volatile("outb %0, %1" : : "a"(*text), "Nd"((uint16_t)serial_port));
    }
}

static void print_value(const char* label, uint8_t value) {
    const char digits[] = {'0' + value / 100, '0' + value / 10 % 10, '0' + value % 10, 0};
    print(label);
    print(digits);
}

static void put(uint32_t value, int bytes) {
    while (bytes-- > 0) {
        command[length++] = value >> (8 * bytes);
    }
}

// With the owner's empty password, on an index of one byte. Returns whether it succeeded.
static int tpm_command(uint32_t code, uint8_t value) {
    length = 0;
    put(0x8002, 2), put(0, 4), put(code, 4), put(owner, 4);
    if (code != nv_define_space) {
        put(nv_index, 4);
    }
    put(9, 4), put(password_session, 4), put(0, 2), put(0, 1), put(0, 2);
    if (code == nv_define_space) { // SHA-256; the owner reads and writes
        put(0, 2), put(14, 2), put(nv_index, 4), put(0xb, 2), put(0x20002, 4), put(0, 2), put(1, 2);
    } else {
        put(1, 2), put(value, code == nv_write ? 1 : 0), put(0, 2);
    }
    command[5] = length;
    return tpm != 0 && tpm[submit_command](tpm, length, command, sizeof response, response) == 0 &&
           response[8] == 0 && response[9] == 0;
}

static uint8_t tpm_counter(void) {
    return tpm_command(nv_read, 0) ? response[16] : 0;
}

static uint8_t uefi_counter(Service* runtime) {
    uint8_t value = 0;
    uint64_t size = 1;
    runtime[get_variable](variable_name, &vendor, (void*)0, &size, &value);
    return value;
}

static void increment_uefi(Service* runtime) {
    const uint8_t next = uefi_counter(runtime) + 1;
    runtime[set_variable](variable_name, &vendor, 7, sizeof next, &next); // non-volatile
}

static void increment_tpm(void) {
    tpm_command(nv_define_space, 0);
    tpm_command(nv_write, tpm_counter() + 1);
}

static int power_button_pressed(void) {
    uint16_t status = power_button;
    __asm__ volatile("outw %0, %1" : : "a"(status), "Nd"((uint16_t)(q35_power_status + 2)));
    __asm__ volatile("inw %1, %0" : "=a"(status) : "Nd"((uint16_t)q35_power_status));
    return (status & power_button) != 0;
}

__attribute__((ms_abi)) uint64_t efi_main(__attribute__((unused)) void* image, Service** system) {
    Service* runtime = system[runtime_services];
    system[boot_services][set_watchdog_timer](0UL, 0UL, 0UL, (void*)0);
    system[boot_services][locate_protocol](&tcg2, (void*)0, &tpm);
    for (uint16_t key[2] = {0, '?'}; !power_button_pressed();) {
        if (key[1] == '+' || key[1] == 'u') {
            increment_uefi(runtime);
        }
        if (key[1] == '+' || key[1] == 't') {
            increment_tpm();
        }
        if (key[1] != 0) {
            print_value("\r\nuefi=", uefi_counter(runtime));
            print_value(" tpm=", tpm_counter());
            print("\r\n");
        }
        __asm__ volatile("hlt");
        if (system[console_input][read_key](system[console_input], key) != 0) {
            key[1] = 0;
        }
    }
    return runtime[reset_system]((void*)2, 0UL, 0UL, (void*)0); // shutdown
}
