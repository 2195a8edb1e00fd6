# Changes the data of one node: perl disk-tool.pl HOME COMMAND [ARGUMENT...]. The data is in HOME/data,
# and this program keeps its own files beside it. It is Perl because it needs ioctl, and has to run in
# the helper image too, which has the modules of perl-base and no Node.js.
use strict;
use warnings;
use Fcntl qw(O_RDONLY O_EXCL);
use IO::Handle;

my ($home, $command, @arguments) = @ARGV;
chdir $home or die "$home: $!\n";
$ENV{PATH} .= ':/usr/sbin:/sbin';
my $options = 'noatime,noinit_itable,errors=remount-ro';
my $filler = 'data/.dtest-filler';
my $sector = 512;

sub run { system(@_) == 0 or die "@_ failed\n" }
sub handle { open my $file, "$_[0]:raw", $_[1] or die "$_[1]: $!\n"; $file }
sub content { local $/; readline(handle('<', $_[0])) // '' }

sub store {
  my $file = handle('>', $_[0]);
  print {$file} $_[1] and $file->flush and $file->sync or die "$_[0]: $!\n";
}

sub entries {
  opendir my $directory, $_[0] or die "$_[0]: $!\n";
  map { "$_[0]/$_" } sort grep { !/\A\.\.?\z/ } readdir $directory;
}

# Links are left out: they may lead anywhere.
sub files { map { -l $_ ? () : -d _ ? files($_) : -f _ ? $_ : () } entries($_[0]) }

sub written_files {
  my $since = (stat 'synced')[9] // 0;
  grep { (stat)[10] >= $since } files('data');
}

sub await {
  my ($what, $is_done) = @_;
  for (1 .. 1500) { return if $is_done->(); select undef, undef, undef, 0.02 }
  die "expected $what within 30 s; does another process still use $home/data?\n";
}

# Whatever acts on a whole file system asks this first, so that it never acts on the machine's own.
sub device {
  my ($device) = `findmnt -n -o SOURCE --mountpoint data` =~ m{\A(/dev/loop\d+)\n\z};
  $device // die "expected a volume of dtest's at $home/data, found none\n";
}

# FS_IOC_SHUTDOWN with the flag for not flushing the journal: nothing more reaches the device.
sub shut_down {
  device();
  sysopen my $root, 'data', O_RDONLY or die "data: $!\n";
  ioctl $root, 0x8004587d, my $flags = pack('L', 2) or die "cannot shut the volume down: $!\n";
}

sub remount {
  my $device = device();
  # The kernel frees the device with its last user.
  my $hold = handle('<', $device);
  await 'the volume to be unmounted', sub { system('umount ./data 2> /dev/null') == 0 };
  # As long as it is mounted anywhere else, a new mount would get the same, dead file system.
  await 'the device to be free', sub { sysopen my $only, $device, O_RDONLY | O_EXCL };
  run qw(mount -t ext4 -o), $options, $device, 'data';
}

# The offsets of the sectors that the first file has, and the second has not.
sub lost_sectors {
  my ($cached, $durable) = map { handle('<', $_) } @_;
  my @lost;
  for (my $at = 0; read $cached, my $before, 1 << 16; $at += 1 << 16) {
    read $durable, my $after, length $before;
    $after .= "\0" x (length($before) - length $after);
    next if $before eq $after;
    push @lost, map { $at + $_ } grep { substr($before, $_, $sector) ne substr($after, $_, $sector) }
      map { $_ * $sector } 0 .. (length($before) - 1) / $sector;
  }
  @lost;
}

sub copy_sectors {
  my ($from, $to, @offsets) = (handle('<', shift), handle('+<', shift), @_);
  for my $at (@offsets) {
    seek $_, $at, 0 for $from, $to;
    read($from, my $bytes, $sector);
    print {$to} $bytes;
  }
  $to->flush and $to->sync or die "cannot tear a file: $!\n";
}

# Compares the files before and after. With a seed, the first of a file's lost sectors are put back.
sub cut_power {
  my ($seed) = @_;
  srand $seed if defined $seed;
  my %inode = map { $_ => (stat)[1] } written_files();
  my @paths = sort keys %inode;
  mkdir 'cached';
  for (my @rest = @paths; my @some = splice @rest, 0, 500;) {
    run qw(cp --parents --sparse=always -t cached --), @some;
  }
  shut_down();
  remount();
  my ($lost, $torn) = (0, 0);
  for my $path (@paths) {
    my $is_there = !-l $path && -f _;
    my @lost = lost_sectors("cached/$path", $is_there ? $path : '/dev/null');
    if (defined $seed && @lost > 1 && $is_there && (stat $path)[1] == $inode{$path}) {
      copy_sectors("cached/$path", $path, splice @lost, 0, 1 + int rand $#lost);
      $torn++;
    }
    $lost += @lost;
  }
  run qw(rm -rf cached);
  print "$lost $torn";
}

# Logs often end in zeros that are only room for more. Damage there would hit nothing.
sub used_length { (scalar reverse $_[0]) =~ /[^\0]/ ? length($_[0]) - $-[0] : 0 }

sub damage {
  my ($kind, $amount, $seed, $pattern) = @_;
  srand $seed;
  my $wanted = join '.*', map { quotemeta } split /\*/, $pattern // '*', -1;
  my @all = grep { m{\Adata/$wanted\z}s } files('data');
  for my $paths (defined $pattern ? () : [written_files()], \@all) {
    while (@$paths) {
      my $path = splice @$paths, int rand @$paths, 1;
      my $bytes = content($path);
      my $used = used_length($bytes) or next;
      store('undamaged', $bytes);
      $amount = $used if $amount > $used;
      if ($kind eq 'flip') {
        my %offsets;
        $offsets{int rand $used} = 1 while keys %offsets < $amount;
        vec($bytes, 8 * $_ + int rand 8, 1) ^= 1 for sort keys %offsets;
      } else {
        $bytes = substr $bytes, 0, $used - $amount;
      }
      store($_, $bytes) for $path, 'damaged';
      return print "$amount ", substr $path, length 'data/';
    }
  }
  my @names = map { substr $_, length 'data/' } grep { defined } (files('data'))[0 .. 9];
  die 'expected a file with data that matches ', $pattern // '*', ', got: ', "@names" || 'no files', "\n";
}

sub repair {
  my $path = "data/$_[0]";
  return if -l $path || !-f _ || content($path) ne content('damaged');
  store($path, content('undamaged'));
  print 'repaired';
}

sub erase {
  # Containers mount these directories (see docker/mount-plan.ts), so they are emptied and kept.
  run qw(rm -rf --), map { m{\Adata/\.dtest-mount-\d+\z} ? entries($_) : $_ } entries('data');
  handle('<', 'data')->sync;
}

# Lists a path and its parents in the data, outermost first. None may be a link.
sub lineage {
  my $path = 'data';
  map { $path .= "/$_"; -l $path ? die "expected no link in the path $_[0]\n" : "$path" } split m{/}, $_[0];
}

sub inside { (lineage($_[0]))[-1] }

# The last part of the path may be a link, which is removed and not followed.
sub remove {
  my ($path) = @_;
  lineage($path =~ s{/?[^/]*\z}{}r);
  lstat "data/$path" or die "$path: $!\n";
  run qw(rm -rf --), "data/$path";
}

sub read_hex {
  my ($path, $offset, $length) = @_;
  my $file = handle('<', inside($path));
  seek $file, $offset, 0;
  defined read($file, my $bytes, $length) or die "$path: $!\n";
  print unpack 'H*', $bytes;
}

# What it creates belongs to the owner of the parent directory, which the node may run as.
sub write_hex {
  my ($path, $mode, @texts) = @_;
  my @paths = lineage($path);
  my @new = grep { !-e } @paths;
  mkdir for @paths[0 .. $#paths - 1];
  my $file = handle($mode, $paths[-1]);
  print {$file} pack 'H*', join '', @texts and $file->flush and $file->sync or die "$path: $!\n";
  chown((stat s{/[^/]*\z}{}r)[4, 5], $_) for @new;
}

sub probe {
  my $is_written = eval { store('data/.dtest-probe', 'x' x 65536); 1 };
  unlink 'data/.dtest-probe';
  $is_written;
}

sub expect_refusal { die "expected the volume to refuse a write, but it took one\n" if probe() }
sub is_volume { -e 'volume.img' }

my %commands = (
  # The file is sparse. `-o loop` makes the kernel free the device with the last mount.
  create => sub {
    mkdir 'data';
    truncate handle('>', 'new.img'), 8 << 30 or die "new.img: $!\n";
    run qw(mkfs.ext4 -q -F -m 0 -E), 'nodiscard,lazy_itable_init=1,lazy_journal_init=1', 'new.img';
    run qw(mount -t ext4 -o), "loop,$options", 'new.img', 'data';
    rename 'new.img', 'volume.img';
    rmdir 'data/lost+found';
    print device();
  },
  device => sub { print device() },
  list => sub { print join "\0", map { substr $_, length 'data/' } grep { -s } files('data') },
  sync => sub { store('synced', ''); run qw(sync -f data) if is_volume() },
  'cut-power' => \&cut_power,
  fail => sub { shut_down(); expect_refusal() },
  'read-only' => sub { run 'mount', '-o', 'remount,abort', device(), 'data'; expect_refusal() },
  remount => \&remount,
  # It fails, and keeps all the blocks that it got until then.
  fill => sub { device(); system "fallocate -l 8G $filler 2> /dev/null"; expect_refusal() },
  free => sub { unlink $filler; handle('<', 'data')->sync },
  damage => \&damage,
  repair => \&repair,
  wipe => sub { print scalar(my @all = files('data')); erase() },
  paths => sub { print join "\0", map { substr $_, length 'data/' } files('data') },
  read => \&read_hex,
  write => \&write_hex,
  remove => \&remove,
  save => sub { run qw(rm -rf), "saved-$_[0]"; run qw(cp -a data), "saved-$_[0]" },
  restore => sub {
    -d "saved-$_[0]" or die qq(expected a saved copy named "$_[0]", found none; call save() first\n);
    erase();
    run qw(cp -a), "saved-$_[0]/.", 'data';
  },
  probe => sub { probe() or die $@ },
);
($commands{$command} // die "expected a command, got $command\n")->(@arguments);
