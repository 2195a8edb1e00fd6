# A DNS proxy in front of Docker's resolver. It removes from each answer the addresses for which a file
# exists in /withdrawn, and answers NXDOMAIN if none remains. It needs only perl-base.
use strict;
use warnings;
use IO::Select;
use IO::Socket::INET;

my $resolver = '127.0.0.11:53';
my $timeout_s = 10;
my $header_bytes = 12;
my ($type_a, $nxdomain) = (1, 3);

# Returns the offset that follows a name, which may end in a pointer.
sub skip_name {
  my ($message, $at) = @_;
  while (my $length = ord substr $message, $at, 1) {
    return $at + 2 if $length >= 0xc0;
    $at += $length + 1;
  }
  return $at + 1;
}

sub filter {
  my ($message) = @_;
  my ($id, $flags, undef, $count) = unpack 'n4', $message;
  my $question_end = skip_name($message, $header_bytes) + 4;
  my ($at, $has_withdrawn, @kept) = ($question_end, 0);
  for (1 .. $count) {
    $at = skip_name($message, $at);
    my ($type, undef, undef, $length) = unpack 'nnNn', substr $message, $at, 10;
    my $record = substr $message, $at, 10 + $length;
    $at += length $record;
    next if $type != $type_a;
    if (-e '/withdrawn/' . join '.', unpack 'C4', substr $record, 10) { $has_withdrawn = 1 }
    # Docker answers for its own names without aliases, so each record has the name of the question.
    else { push @kept, pack('n', 0xc000 + $header_bytes) . $record }
  }
  return $message unless $has_withdrawn;
  my $header = pack 'n6', $id, @kept ? $flags : $flags | $nxdomain, 1, scalar @kept, 0, 0;
  return join '', $header, substr($message, $header_bytes, $question_end - $header_bytes), @kept;
}

sub answer_datagram {
  my ($server, $client, $query) = @_;
  my $upstream = IO::Socket::INET->new(PeerAddr => $resolver, Proto => 'udp') or return;
  $upstream->send($query);
  defined $upstream->recv(my $answer, 65535) or return;
  send $server, filter($answer), 0, $client;
}

# Over TCP, each message follows its length.
sub read_message {
  my ($socket) = @_;
  read($socket, my $length, 2) or return;
  read($socket, my $message, unpack 'n', $length) or return;
  return $message;
}

sub answer_connection {
  my ($client) = @_;
  my $upstream = IO::Socket::INET->new($resolver) or return;
  while (defined(my $query = read_message($client))) {
    print $upstream pack 'n/a*', $query;
    my $answer = read_message($upstream) // return;
    print $client pack 'n/a*', filter($answer);
  }
}

# A slow query must not delay the others.
sub run_in_child {
  my ($work) = @_;
  return if fork // 1;
  alarm $timeout_s;
  $work->();
  exit;
}

$SIG{CHLD} = 'IGNORE';
my $datagrams = IO::Socket::INET->new(LocalPort => 53, Proto => 'udp') or die "cannot listen: $@\n";
my $listener = IO::Socket::INET->new(LocalPort => 53, Listen => 64) or die "cannot listen: $@\n";
mkdir '/withdrawn' or die "cannot create /withdrawn: $!\n";
my $sockets = IO::Select->new($datagrams, $listener);
while (1) {
  for my $ready ($sockets->can_read) {
    if ($ready == $listener) {
      my $client = $listener->accept or next;
      run_in_child(sub { answer_connection($client) });
    } else {
      my $client = recv($datagrams, my $query, 65535, 0) or next;
      run_in_child(sub { answer_datagram($datagrams, $client, $query) });
    }
  }
}
