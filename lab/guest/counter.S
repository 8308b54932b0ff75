# The smallest guest that proves acknowledged writes: one boot sector.
#
# It reads a counter from the disk's second sector, increments it, writes it back through the BIOS,
# and prints it to the serial port only after the write has succeeded. Every printed number is
# therefore a write that the storage has acknowledged; the full stop after it proves that the line is
# whole, also when the machine died while printing. After a failover the next number must be
# larger than the last printed one; two machines printing the same stretch ran twice.
# "boot" marks a cold start, "read error" and "write error" what the storage let the guest see.
#
# It has a driver of its own for a virtio disk (virtio 1.0, the legacy interface), which sleeps until the
# disk has answered. The BIOS serves other disks, but it spins: four guests whose disks stand still would
# take the machine from the clusters that are to help them.
#
# With JOURNAL each number is first written to a sector of its own, by the virtio driver: lab/node/journal
# compares such a disk block by block. With INSTANCES each boot takes the next sector and first writes every number
# there, which shows an old instance's write even if a newer instance overwrites the counter.

        .code16
        .set    buffer, 0x8000
        .set    round_ticks, 4          # of 55 ms
        .set    ring_segment, 0x1000    # descriptors, then the two rings: 256 entries or more, as the device wants
        .set    used, 0x1000            # from the ring of what is available

        .text
        .globl  _start
_start:
        cli
        xorw    %ax, %ax
        movw    %ax, %ds
        movw    %ax, %es
        movw    %ax, %ss
        movw    $0x7c00, %sp
        sti
        cld
        movb    %dl, drive
        movw    $boot_text, %si
        call    print

        movw    $0xb102, %ax            # find a PCI device: the first virtio disk
        movw    $0x1001, %cx
        movw    $0x1af4, %dx
        xorw    %si, %si
        int     $0x1a
        jc      again
        movw    $0xb10a, %ax            # its first address
        movw    $0x10, %di
        int     $0x1a
        andb    $0xfc, %cl
        movw    %cx, port

        pushw   $ring_segment
        popw    %es
        xorw    %ax, %ax
        xorw    %di, %di
        movw    $0x4000, %cx
        rep stosw
        xorw    %di, %di
        movw    $descriptors, %si
        movw    $24, %cx
        rep movsw

        movw    port, %dx
        addw    $18, %dx                # status: reset, then a driver is there
        outb    %al, %dx
        movb    $3, %al
        outb    %al, %dx
        subw    $6, %dx                 # how many descriptors of 16 bytes come first
        inw     %dx, %ax
        shlw    $4, %ax
        movw    %ax, available
        xchgw   %ax, %bx
        movb    $1, %es:(%bx)           # no interrupts: the clock's are enough
        subw    $4, %dx                 # the queue's page
        movl    $ring_segment / 0x100, %eax
        outl    %eax, %dx
        addw    $10, %dx
        movb    $7, %al                 # ready
        outb    %al, %dx

again:
        movl    0x46c, %ebx             # BIOS tick counter
        pushl   %ebx
.ifdef JOURNAL
        movw    $1, sector
.endif
.ifdef INSTANCES
        movb    $1, sector
.endif
        movb    $0x42, %ah              # extended read
        movw    $read_text, %bp
        call    transfer
        incl    buffer
.ifdef JOURNAL
        imulw   $131, buffer, %ax
        andw    $2047, %ax
        cmpw    $2, %ax                 # not over this program or its counter
        jb      count
        movw    %ax, sector
        movw    $0x4300, %ax
        movw    $write_text, %bp
        call    transfer
        movw    $1, sector
count:
.endif
.ifdef INSTANCES
        movb    instance, %al
        testb   %al, %al
        jnz     numbered
        movb    buffer + 4, %al         # the latest instance
        incw    %ax
        movb    %al, instance
numbered:
        movb    %al, buffer + 4
        addb    %al, sector
        movw    $0x4300, %ax
        movw    $write_text, %bp
        call    transfer
        movb    $1, sector
.endif
        movw    $0x4300, %ax            # extended write, no verify
        movw    $write_text, %bp
        call    transfer
        movl    buffer, %eax
        call    print_number

        popl    %ebx
wait_tick:
        hlt
        movl    0x46c, %eax
        subl    %ebx, %eax
        cmpw    $round_ticks, %ax
        jb      wait_tick
        jmp     again

# AX: function; BP: what to print on an error. An error is printed and the round begins anew.
transfer:
        movw    port, %dx
        testw   %dx, %dx
        jnz     own_driver
        movb    drive, %dl
        movw    $packet, %si
        pushw   %bp
        int     $0x13
        popw    %bp
        jc      failed
        ret
failed:
        movw    %bp, %si
        call    print
        popw    %ax                     # the return address of transfer
        popl    %eax                    # and when the round began
        jmp     again

own_driver:
        andb    $1, %ah
        movb    %ah, request            # 0 reads, 1 writes
        xorb    $1, %ah
        shlb    %ah
        incb    %ah
        movb    %ah, %es:16 + 12        # the device writes into the buffer, or not
        movw    available, %bx
        incw    %es:2(%bx)
        addw    $16, %dx                # tell it
        xorw    %ax, %ax
        outw    %ax, %dx
until_used:
        hlt
        movw    %es:2(%bx), %ax
        cmpw    %ax, %es:used + 2(%bx)
        jne     until_used
        cmpb    $0, status
        jne     failed
        ret

print:
        lodsb
        testb   %al, %al
        jz      print_done
        call    put
        jmp     print
print_done:
        ret

print_number:
        xorw    %cx, %cx
        movl    $10, %ebx
digit:
        xorl    %edx, %edx
        divl    %ebx
        addb    $'0', %dl
        pushw   %dx
        incw    %cx
        testl   %eax, %eax
        jnz     digit
print_digit:
        popw    %ax
        call    put
        loop    print_digit
        movb    $'.', %al
        call    put
        movb    $'\n', %al
        # fall through

# AL to the first serial port, waiting until it takes it.
put:
        movb    %al, %ah
        movw    $0x3fd, %dx
put_wait:
        inb     %dx, %al
        testb   $0x20, %al
        jz      put_wait
        movb    %ah, %al
        movw    $0x3f8, %dx
        outb    %al, %dx
        ret

boot_text:      .asciz "\nboot\n"
read_text:      .asciz "read error\n"
write_text:     .asciz "write error\n"
drive:          .byte 0
status:         .byte 0
.ifdef INSTANCES
instance:       .byte 0
.endif
port:           .word 0
available:      .word 0                 # where that ring is

        .balign 4
packet:         .byte 16, 0
                .word 1                 # one sector
                .word buffer, 0
                .quad 1                 # the second of the disk
request:        .long 0, 0
sector:         .quad 1
descriptors:    .long request, 0
                .long 16
                .word 1, 1              # and the next
                .long buffer, 0
                .long 512
                .word 1, 2
                .long status, 0
                .long 1
                .word 2, 0              # the device writes it

        .org    510
        .word   0xaa55
