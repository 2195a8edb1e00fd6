# As service.ts, with DBD::MariaDB and statements that the server prepares.
use strict;
use warnings;
use DBI;
use DBD::MariaDB;
use IO::Socket::INET;

my ($host, $port) = $ENV{DATABASE_URL} =~ /@(.+):(\d+)/;
my $lock = "$ENV{MODE} $ENV{ISOLATION}" eq 'correct READ COMMITTED' ? ' FOR UPDATE' : '';
my $hides_conflicts = "$ENV{MODE} $ENV{ISOLATION}" eq 'broken SERIALIZABLE';
my $state = '';

sub serve {
  my ($path, $token) = @_;
  my (undef, $route, $account, $number) = split '/', $path;
  my $db = DBI->connect("dbi:MariaDB:database=app;host=$host;port=$port", 'root', '', {
    AutoCommit => 0,
    Warn => 0,
    mariadb_server_prepare => 1,
    HandleError => sub { $state ||= $_[1]->state; die $_[0] },
  });
  $db->do("SET SESSION TRANSACTION ISOLATION LEVEL $ENV{ISOLATION}");
  if ($route eq 'login') {
    $db->do('INSERT INTO sessions (token) VALUES (?)', undef, $token);
  } else {
    return 401 unless $db->selectrow_array('SELECT 1 FROM sessions WHERE token = ?', undef, $token);
    my $balance = $db->selectrow_array("SELECT balance FROM accounts WHERE id = ?$lock", undef, $account);
    $db->do('UPDATE accounts SET balance = ? WHERE id = ?', undef, $balance + 1, $account);
    $db->do('INSERT INTO deposits VALUES (?, ?)', undef, $account, $number);
  }
  $db->commit;
  $db->disconnect;
  return 200;
}

$SIG{CHLD} = $SIG{PIPE} = 'IGNORE';
my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$ENV{PORT}", Listen => 16, ReuseAddr => 1) or die $!;
while (my $client = $server->accept) {
  next if fork;
  my $head = do { local $/ = "\r\n\r\n"; <$client> } // exit;
  my ($path) = $head =~ /^POST (\S+)/ or exit;
  my $token = $head =~ /session=(\S+)/ ? $1 : sprintf 's%x', rand 2**48;
  my $status = eval { serve($path, $token) };
  $status //= $state =~ /^23/ || ($hides_conflicts && $state eq '40001') ? 200 : 500;
  print $client "HTTP/1.1 $status\r\nSet-Cookie: session=$token\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
  exit;
}
