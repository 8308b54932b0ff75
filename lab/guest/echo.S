# A boot sector that echoes its keyboard and its serial port to both the screen and the serial port.
# The prompt counts the lines, so it shows whether the guest has restarted.

        .code16
        .set    serial, 0x3f8
        .set    line_status, serial + 5
        .globl  _start
_start: xor     %ax, %ax
        mov     %ax, %ds
        cld
        sti
line:   mov     $prompt, %si
1:      lodsb
        call    put
        cmp     $prompt_end, %si
        jne     1b
        incb    number
        cmpb    $'9', number
        jbe     read
        movb    $'0', number

read:   mov     $line_status, %dx
        in      %dx, %al
        test    $1, %al
        jz      keyboard
        mov     $serial, %dx
        in      %dx, %al
echo:   cmp     $'\r', %al
        je      line
        call    put
        jmp     read

keyboard:
        mov     $1, %ah
        int     $0x16
        jz      idle
        xor     %ah, %ah
        int     $0x16
        jmp     echo
idle:   hlt
        jmp     read

put:    mov     $serial, %dx
        out     %al, %dx
        mov     $0x0e, %ah
        mov     $7, %bx
        int     $0x10
        ret

prompt: .ascii  "\r\nguest:"
number: .ascii  "0>"
prompt_end:
        .org    510
        .word   0xaa55
