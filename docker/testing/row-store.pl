# A store of integers for the tests of Compose projects. It appends each write to the file $ROWS without a sync,
# and logs each request to $LOG. It needs only perl-base.
use strict;
use warnings;
use IO::Select;
use IO::Socket::INET;

my %values;
open my $rows, '+>>', $ENV{ROWS} // '/dev/null' or die "cannot open the rows: $!\n";
open my $log, '>>', $ENV{LOG} // '/dev/null' or die "cannot open the log: $!\n";
$_->autoflush(1) for $rows, $log;
seek $rows, 0, 0;
/^(\S+) (\S+)$/ and $values{$1} = $2 while <$rows>;

sub respond {
  my ($request) = @_;
  print $log $request;
  my ($command, $key, $value) = split ' ', $request;
  return $values{$key} // 'null' if $command eq 'GET';
  if ($command eq 'RESET') {
    %values = ();
  } else {
    print $rows "$key $value\n";
    $values{$key} = $value;
  }
  return 'OK';
}

$SIG{PIPE} = 'IGNORE';
my $listener = IO::Socket::INET->new(LocalPort => 7100, Listen => 64, ReuseAddr => 1) or die "$@\n";
my $sockets = IO::Select->new($listener);
while (1) {
  for my $socket ($sockets->can_read) {
    if ($socket == $listener) {
      $sockets->add($listener->accept);
    } elsif (sysread $socket, my $request, 4096) {
      print $socket respond($request), "\n";
    } else {
      $sockets->remove($socket);
    }
  }
}
