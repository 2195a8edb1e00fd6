# cspell:disable
# The pod's end of the client relay: opens TCP connections on request, and carries all of them over
# standard input and output. relay.ts describes the frames.
use strict;
use warnings;
use Errno qw(EAGAIN EINPROGRESS EINTR ECONNREFUSED);
use Fcntl qw(F_SETFL O_NONBLOCK);
use Socket qw(:DEFAULT IPPROTO_TCP TCP_NODELAY);

my ($window) = @ARGV;
my $header_bytes = 9;
my %connections;
my ($input, $output) = ('', '');
$SIG{PIPE} = 'IGNORE';

sub send_frame {
  my ($kind, $id, $body) = @_;
  $output .= pack('a N N/a*', $kind, $id, $body // '');
}

sub is_transient { return $! == EAGAIN || $! == EINTR; }

# Closes a connection with a TCP reset, and reports it unless dtest asked for that.
sub abort_connection {
  my ($id, $kind) = @_;
  my $connection = delete $connections{$id};
  setsockopt($connection->{socket}, SOL_SOCKET, SO_LINGER, pack('i i', 1, 0));
  send_frame($kind, $id) if $kind;
}

sub open_connection {
  my ($id, $host, $port) = @_;
  socket(my $socket, PF_INET, SOCK_STREAM, 0) or return send_frame('r', $id);
  fcntl($socket, F_SETFL, O_NONBLOCK);
  setsockopt($socket, IPPROTO_TCP, TCP_NODELAY, 1);
  $connections{$id} = { socket => $socket, is_connecting => 1, unsent => '', unacknowledged => 0 };
  return if connect($socket, pack_sockaddr_in($port, inet_aton($host))) || $! == EINPROGRESS;
  abort_connection($id, $! == ECONNREFUSED ? 'n' : 'r');
}

sub receive_frame {
  my ($kind, $id, $body) = @_;
  return open_connection($id, split(/:/, $body)) if $kind eq 'o';
  my $connection = $connections{$id} or return;
  if ($kind eq 'd') { $connection->{unsent} .= $body; }
  elsif ($kind eq 'a') { $connection->{unacknowledged} -= unpack('N', $body); }
  elsif ($kind eq 'e') { $connection->{must_shut_down} = 1; }
  else { abort_connection($id); }
}

sub read_input {
  my $count = sysread(STDIN, $input, 65536, length $input);
  return if !defined $count && is_transient();
  exit 0 unless $count;
  while (length $input >= $header_bytes) {
    my ($kind, $id, $length) = unpack('a N N', $input);
    last if length $input < $header_bytes + $length;
    my $frame = substr($input, 0, $header_bytes + $length, '');
    receive_frame($kind, $id, substr($frame, $header_bytes));
  }
}

sub write_socket {
  my ($id, $connection) = @_;
  my $socket = $connection->{socket};
  if (delete $connection->{is_connecting}) {
    my $error = unpack('i', getsockopt($socket, SOL_SOCKET, SO_ERROR));
    return abort_connection($id, $error == ECONNREFUSED ? 'n' : 'r') if $error;
  }
  if (length $connection->{unsent}) {
    my $count = syswrite($socket, $connection->{unsent});
    return is_transient() || abort_connection($id, 'r') unless defined $count;
    substr($connection->{unsent}, 0, $count, '');
    send_frame('a', $id, pack('N', $count));
  }
  return if length $connection->{unsent} || !delete $connection->{must_shut_down};
  shutdown($socket, SHUT_WR);
  $connection->{is_write_closed} = 1;
}

sub read_socket {
  my ($id, $connection) = @_;
  my $count = sysread($connection->{socket}, my $data, 65536);
  return is_transient() || abort_connection($id, 'r') unless defined $count;
  $connection->{unacknowledged} += $count;
  $connection->{is_read_closed} = 1 if $count == 0;
  send_frame($count == 0 ? 'e' : 'd', $id, $data);
}

# dtest always reads, so a blocking write cannot deadlock.
sub flush_output {
  while (length $output) {
    my $count = syswrite(STDOUT, $output) // ($! == EINTR ? 0 : exit 0);
    substr($output, 0, $count, '');
  }
}

send_frame('h', 0);
while (1) {
  flush_output();
  my ($readable, $writable) = ('', '');
  vec($readable, fileno STDIN, 1) = 1;
  for my $connection (values %connections) {
    my $number = fileno $connection->{socket};
    vec($writable, $number, 1) = 1
      if $connection->{is_connecting} || length $connection->{unsent} || $connection->{must_shut_down};
    vec($readable, $number, 1) = 1
      unless $connection->{is_connecting} || $connection->{is_read_closed} || $connection->{unacknowledged} >= $window;
  }
  next if select($readable, $writable, undef, undef) < 0;
  for my $id (keys %connections) {
    my $connection = $connections{$id};
    my $number = fileno $connection->{socket};
    # Reading comes first, because a response may precede the reset that makes a write fail.
    read_socket($id, $connection) if vec($readable, $number, 1);
    write_socket($id, $connection) if $connections{$id} && vec($writable, $number, 1);
    delete $connections{$id} if $connection->{is_read_closed} && $connection->{is_write_closed};
  }
  read_input() if vec($readable, fileno STDIN, 1);
}
