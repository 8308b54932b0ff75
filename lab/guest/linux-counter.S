# counter.S for a guest that has Linux (x86-64): the counter is in the second sector of its second disk, and what
# was acknowledged goes to its second serial port. It needs nothing of the guest but its kernel.

        .set    sys_write, 1
        .set    sys_open, 2
        .set    sys_pread, 17
        .set    sys_pwrite, 18
        .set    sys_nanosleep, 35
        .set    sys_exit, 60

        .macro  open path, flags, into
        movl    $sys_open, %eax
        movl    $\path, %edi
        movl    $\flags, %esi
        syscall
        movl    %eax, \into
        testl   %eax, %eax
        js      give_up
        .endm

        .macro  print text, end
        movl    $\text, %esi
        movl    $\end - \text, %edx
        call    put
        .endm

        .text
        .globl  _start
_start:
        open    disk, 050002, %r12d     # O_RDWR, O_DSYNC, O_DIRECT
        open    serial, 0401, %r13d     # O_WRONLY, O_NOCTTY
        print   boot_text, read_text
again:
        movl    $sys_nanosleep, %eax
        movl    $pause, %edi
        xorl    %esi, %esi
        syscall
        movl    $sys_pread, %eax
        call    transfer
        jne     read_failed
        incl    buffer
        movl    $sys_pwrite, %eax
        call    transfer
        jne     write_failed

        movl    buffer, %eax
        movl    $digits_end, %esi
        movl    $10, %ecx
digit:
        xorl    %edx, %edx
        divl    %ecx
        addb    $'0', %dl
        decl    %esi
        movb    %dl, (%rsi)
        testl   %eax, %eax
        jnz     digit
        movl    $digits_end + 2, %edx
        subl    %esi, %edx
        call    put
        jmp     again
read_failed:
        print   read_text, write_text
        jmp     again
write_failed:
        print   write_text, digits
        jmp     again
give_up:
        movl    $sys_exit, %eax
        movl    $1, %edi
        syscall

# EAX: the system call. The zero flag says that it went well.
transfer:
        movl    %r12d, %edi
        movl    $buffer, %esi
        movl    $512, %edx
        movl    $512, %r10d
        syscall
        cmpq    $512, %rax
        ret

# EDX bytes from RSI on.
put:
        movl    $sys_write, %eax
        movl    %r13d, %edi
        syscall
        ret

        .data
pause:          .quad 0, 200000000
disk:           .asciz "/dev/vdb"
serial:         .asciz "/dev/ttyS1"
boot_text:      .ascii "\nboot\n"
read_text:      .ascii "read error\n"
write_text:     .ascii "write error\n"
digits:         .skip 10
digits_end:     .ascii ".\n"

        .bss
        .balign 4096
buffer:         .skip 512
