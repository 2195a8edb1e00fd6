# cspell:disable
#
# Impairs packets in user space, for kernels without netem. The kernel hands over the traffic with some
# peers (NFQUEUE), and this program says when each packet may go on, as what, or never.
#
# Commands on standard input, one a line, each answered by a line:
#   impair ADDRESS loss=0.1 delayMs=50 … as LinkImpairments in core/cluster/cluster.ts; what is not named is 0
#   clear                                no more impairments; delayed packets are sent at once
#   counts                               name=number … since then; `met:ADDRESS` are probes to that peer
#   hold on|off                          delivers what is held; `on` holds the data from the hook INPUT
#   advance ADDRESS,ROUND,IS_LOST …      as TrafficHold in core/cluster/cluster.ts; answers with addresses
#
# Perl is part of every Debian image, so nothing has to be compiled or installed.
use strict;
use warnings;
use POSIX ();
use Socket;

my ($queue, $mark, $probe_port) = @ARGV;

# The most that a narrow link keeps waiting; what comes on top is lost, as in a full router.
my $buffer_ms = 2000;

# Perl's own clock counts seconds.
my %clock_gettime = (x86_64 => 228, aarch64 => 113);
my $syscall = $clock_gettime{ (POSIX::uname())[4] } // die "no clock is known on this processor\n";

sub now_ms {
    my $time = "\0" x 16;
    syscall($syscall, 1, $time);
    my ($seconds, $ns) = unpack 'q q', $time;
    return $seconds * 1000 + $ns / 1e6;
}

# Netlink: linux/netfilter/nfnetlink_queue.h
my ($PACKET, $VERDICT, $CONFIG) = (0, 1, 2);
my ($DROP, $ACCEPT) = (0, 1);
socket(my $kernel, 16, SOCK_RAW, 12) or die "netlink: $!\n";
bind($kernel, pack 'S S L L', 16, 0, 0, 0) or die "netlink: $!\n";
setsockopt($kernel, SOL_SOCKET, 33, pack 'i', 16 << 20);

sub attribute { my ($type, $data) = @_; return pack 'S S a* x!4', 4 + length $data, $type, $data }

sub tell_kernel {
    my ($type, $flags, @attributes) = @_;
    my $body = join '', pack('C C n', 0, 0, $queue), @attributes;
    send $kernel, pack('L S S L L a*', 16 + length $body, 3 << 8 | $type, 1 | $flags, 0, 0, $body), 0;
}

sub configure {
    tell_kernel($CONFIG, 4, @_);
    recv $kernel, my $answer, 4096, 0;
    my $error = unpack 'x16 l', $answer;
    die 'queue: ', POSIX::strerror(-$error), "\n" if $error;
}

configure(attribute(1, pack 'C x n', 1, AF_INET));    # bind
configure(attribute(2, pack 'N C', 0xffff, 2));       # copy whole packets
configure(attribute(3, pack 'N', 16384));             # length

# Sends copies; their mark keeps them out of the queue.
socket(my $raw, AF_INET, SOCK_RAW, 255) or die "raw socket: $!\n";
setsockopt($raw, SOL_SOCKET, 36, pack 'i', $mark) or die "mark: $!\n";

my %impairments;     # by the peer's address
my @waiting;   # [due, id, packet if it was changed], the earliest first; copies have no id
my %counts;    # since the last `clear`

sub let_go {
    my (undef, $id, $packet) = @{ $_[0] };
    if (defined $id) {
        my @changed = defined $packet ? attribute(10, $packet) : ();
        tell_kernel($VERDICT, 0, attribute(2, pack 'N N', $ACCEPT, $id), @changed);
    }
    else {
        my $address = substr $packet, 16, 4;
        send $raw, $packet, 0, pack_sockaddr_in(0, $address);
    }
}

# A binary search, because a packet for a near peer overtakes all that wait for a distant one.
sub wait_until {
    my ($entry) = @_;
    my ($at, $end) = (0, scalar @waiting);
    while ($at < $end) {
        my $middle = ($at + $end) >> 1;
        if ($waiting[$middle][0] > $entry->[0]) { $end = $middle } else { $at = $middle + 1 }
    }
    splice @waiting, $at, 0, $entry;
}

sub drop { tell_kernel($VERDICT, 0, attribute(2, pack 'N N', $DROP, $_[0])) }

sub checksum {
    my $sum = unpack '%32n*', $_[0] . "\0" x (length($_[0]) % 2);
    $sum = ($sum & 0xffff) + ($sum >> 16) for 1 .. 2;
    return ~$sum & 0xffff;
}

my ($FIN, $RST) = (0x11, 0x14);    # both with ACK

sub wrap_in_ip {
    my ($addresses, $tcp) = @_;
    substr $tcp, 16, 2, "\0\0";
    substr $tcp, 16, 2, pack 'n', checksum($addresses . pack('n n', 6, length $tcp) . $tcp);
    my $ip = pack 'C C n n n C C n a8', 0x45, 0, 20 + length $tcp, 0, 0, 64, 6, 0, $addresses;
    substr $ip, 10, 2, pack 'n', checksum($ip);
    return $ip . $tcp;
}

# Returns a segment that ends the connection in the packet's place, or undef if the packet belongs to no
# open connection. The sender learns of it when it sends again, or when the receiver closes its end.
sub ending_for {
    my ($packet, $flags) = @_;
    my $at = 4 * (ord($packet) & 15);
    return undef if ord(substr $packet, 9, 1) != 6 || ord(substr $packet, $at + 13, 1) & 6;
    my $addresses = substr $packet, 12, 8;
    my ($ports, $numbers) = unpack 'a4 a8', substr $packet, $at;
    # A FIN takes a sequence number, so it can only replace data that the sender has sent.
    my $header = $at + 4 * (ord(substr $packet, $at + 12, 1) >> 4);
    return undef if $flags == $FIN && length($packet) <= $header;
    my $window = $flags == $FIN ? unpack('n', substr $packet, $at + 14, 2) : 0;
    return wrap_in_ip($addresses, pack 'a4 a8 C C n n n', $ports, $numbers, 5 << 4, $flags, $window, 0, 0);
}

# Returns the packet with FIN, and a reset for its sender, which would ignore the acknowledgment of a FIN
# that it never sent. Returns nothing unless the packet ends a message (PSH) of an open connection.
sub last_packet_for {
    my ($packet) = @_;
    my $tcp = substr $packet, 4 * (ord($packet) & 15);
    return () if ord(substr $packet, 9, 1) != 6 || (ord(substr $tcp, 13, 1) & 15) != 8;
    my ($from, $to) = unpack 'x12 a4 a4', $packet;
    my ($from_port, $to_port, $acknowledged) = unpack 'n n x4 N', $tcp;
    substr $tcp, 13, 1, chr(ord(substr $tcp, 13, 1) | $FIN);
    my $reset = pack 'n n N N C C n n n', $to_port, $from_port, $acknowledged, 0, 5 << 4, 4, 0, 0, 0;
    return (wrap_in_ip($from . $to, $tcp), wrap_in_ip($to . $from, $reset));
}

my ($is_holding, $round);
my %held;    # by the sender's address: [round, id, packet], the oldest first

# TCP segments without data pass, because they are not messages of the program.
sub hold {
    my ($id, $packet) = @_;
    my ($protocol, $body) = (ord(substr $packet, 9, 1), substr $packet, 4 * (ord($packet) & 15));
    my $is_data = $protocol == 6 ? length($body) > 4 * (ord(substr $body, 12, 1) >> 4)
        : $protocol == 17 && unpack('x2 n', $body) != $probe_port;
    return let_go([ 0, $id ]) if !$is_holding || !$is_data;
    push @{ $held{ inet_ntoa(substr $packet, 12, 4) } }, [ $round, $id, $packet ];
}

# TCP would retransmit lost data, so the first segment of each connection becomes a reset. The later
# ones find no connection, which makes the kernel reset the sender too.
sub release {
    my ($peer, $last_round, $is_lost) = @_;
    my ($packets, %is_reset) = ($held{$peer} // []);
    while (@$packets && $packets->[0][0] <= $last_round) {
        my (undef, $id, $packet) = @{ shift @$packets };
        my $reset = $is_lost ? ending_for($packet, $RST) : undef;
        if ($is_lost && !defined $reset) { drop($id); next }
        my $ports = substr $packet, 4 * (ord($packet) & 15), 4;
        let_go([ 0, $id, $is_reset{$ports}++ ? undef : $reset ]);
    }
}

sub advance {
    release(split /,/) for @_;
    my @senders = grep { @{ $held{$_} } && $held{$_}[-1][0] == $round } keys %held;
    $round++;
    return join ' ', @senders;
}

sub decide {
    my ($id, $hook, $packet) = @_;
    return hold($id, $packet) if $hook == 1;    # NF_INET_LOCAL_IN
    my $is_inbound = $hook == 0;    # NF_INET_PRE_ROUTING
    my $now = now_ms();
    my $peer = inet_ntoa(substr $packet, $is_inbound ? 12 : 16, 4);
    my $impairment = $impairments{$peer};
    my $header = 4 * (ord($packet) & 15);
    if (ord(substr $packet, 9, 1) == 17 && unpack('n', substr $packet, $header + 2, 2) == $probe_port) {
        $counts{"met:$peer"}++ if !$is_inbound;
        return let_go([ 0, $id ]);
    }
    return let_go([ 0, $id ]) if !$impairment;
    return wait_until([ $now + $impairment->{distanceMs}, $id ]) if $is_inbound;
    return let_go([ 0, $id ]) if $now < $impairment->{begins};

    if (rand() < $impairment->{loss}) { $counts{lost}++; return drop($id) }
    my $flags = rand() < $impairment->{resets} ? $RST : rand() < $impairment->{closes} ? $FIN : 0;
    if ($flags && defined(my $ending = ending_for($packet, $flags))) {
        $counts{resets}++;
        return let_go([ 0, $id, $ending ]);
    }
    if (rand() < $impairment->{idleCloses} && (my ($last, $reset) = last_packet_for($packet))) {
        $counts{resets}++;
        let_go([ 0, $id, $last ]);
        return let_go([ 0, undef, $reset ]);
    }
    my $changed;
    if (rand() < $impairment->{corruption}) {
        # Behind the addresses, so that it arrives; its checksum then tells the receiver.
        my $byte = $header + int rand(length($packet) - $header);
        $changed = $packet;
        substr $changed, $byte, 1, chr(ord(substr $changed, $byte, 1) ^ 1 << int rand 8);
        $counts{corrupted}++;
    }
    my $due = $now;
    if ($impairment->{bytesPerSecond}) {
        my $free = $impairment->{free} > $now ? $impairment->{free} : $now;
        if ($free - $now > $buffer_ms) { $counts{lost}++; return drop($id) }
        $due = $impairment->{free} = $free + 1000 * length($packet) / $impairment->{bytesPerSecond};
    }
    $impairment->{share} = $impairment->{correlation} * $impairment->{share} + (1 - $impairment->{correlation}) * rand();
    $due += $impairment->{delayMs} + $impairment->{slowMs} * $impairment->{share} + $impairment->{backlog} * ($now - $impairment->{begins});
    $counts{delayed}++ if $due > $now;
    if (rand() < $impairment->{duplication}) {
        $counts{duplicated}++;
        wait_until([ $due, undef, $changed // $packet ]);
    }
    wait_until([ $due, $id, $changed ]);
}

sub receive {
    while (defined recv $kernel, my $messages, 1 << 17, 0x40) {
        while (length $messages >= 20) {
            my ($length, $type) = unpack 'L S', $messages;
            my $attributes = substr $messages, 20, $length - 20;
            substr $messages, 0, ($length + 3) & ~3, '';
            next if $type != (3 << 8 | $PACKET);
            my ($id, $hook, $packet);
            while (length $attributes >= 4) {
                my ($size, $kind) = unpack 'S S', $attributes;
                my $data = substr $attributes, 4, $size - 4;
                substr $attributes, 0, ($size + 3) & ~3, '';
                ($id, $hook) = unpack 'N x2 C', $data if $kind == 1;
                $packet = $data if $kind == 10;
            }
            decide($id, $hook, $packet) if defined $packet;
        }
    }
}

sub obey {
    my ($verb, @words) = split ' ', $_[0];
    return advance(@words) if $verb eq 'advance';
    if ($verb eq 'hold') {
        release($_, $round, 0) for keys %held;
        ($is_holding, $round) = ($words[0] eq 'on', 0);
        return 'ok';
    }
    if ($verb eq 'impair') {
        my $peer = shift @words;
        my %none = map { $_ => 0 }
            qw(loss duplication slowMs backlog afterMs delayMs distanceMs correlation corruption bytesPerSecond resets closes idleCloses);
        my %impairment = (%none, free => 0, share => rand(), map { split /=/ } @words);
        $impairments{$peer} = { %impairment, begins => now_ms() + $impairment{afterMs} };
        return 'ok';
    }
    if ($verb eq 'clear') {
        let_go($_) for splice @waiting;
        %impairments = ();
        %counts = map { $_ => 0 } qw(delayed lost duplicated corrupted resets);
        return 'ok';
    }
    return join ' ', map { "$_=$counts{$_}" } sort keys %counts;
}

obey('clear');
$| = 1;
print "ready\n";
my $commands = '';
while (1) {
    my $wait = @waiting ? ($waiting[0][0] - now_ms()) / 1000 : undef;
    $wait = 0 if defined $wait && $wait < 0;
    my $ready = '';
    vec($ready, fileno $kernel, 1) = 1;
    vec($ready, fileno STDIN, 1) = 1;
    select $ready, undef, undef, $wait;
    receive();
    my $now = now_ms();
    let_go(shift @waiting) while @waiting && $waiting[0][0] <= $now;
    next if !vec $ready, fileno STDIN, 1;
    # Without whoever commands, the queue ends, and the kernel lets everything pass.
    last if !sysread STDIN, $commands, 4096, length $commands;
    print obey($1), "\n" while $commands =~ s/^(.*)\n//;
}
