# shellcheck shell=bash
# Part of preflight: tests connections to other machines. See main.sh.

# Sends packets of several sizes, which must not be fragmented. Prints the largest size that this machine can
# send, and the largest one that arrives.
# shellcheck disable=SC2016 # Perl's variables
readonly send_sizes='
  use Socket; use IO::Select;
  my ($token, $address, $port) = @ARGV;
  my ($sent, $arrived) = (0, 0);
  socket(my $socket, AF_INET, SOCK_DGRAM, 0) or die "$!\n";
  setsockopt($socket, 0, 10, pack("i", 3)) or die "$!\n"; # IP_MTU_DISCOVER, IP_PMTUDISC_PROBE
  connect($socket, pack_sockaddr_in($port, inet_aton($address))) or die "$!\n";
  my $wait = IO::Select->new($socket);
  for my $round (1 .. 4) {
    for my $size (9000, 8950, 8900, 8500, 4000, 2000, 1500, 1492, 1480, 1476, map { 1470 - 10 * $_ } 0 .. 19) {
      my $text = "hakube-preflight $token\n$size\n";
      $text .= "x" x ($size - 28 - length $text); # the headers have 28 bytes
      # The first attempt can fail because of an earlier packet.
      $sent = $size if (send($socket, $text, 0) || send($socket, $text, 0)) && $size > $sent;
    }
    while ($wait->can_read(0.5)) {
      next unless sysread($socket, my $answer, 200);
      $arrived = $1 if $answer =~ /^hakube-preflight \Q$token\E \S+\n(\d+)$/ && $1 > $arrived;
    }
    last if $arrived == $sent;
  }
  print "{\"sent\":$sent,\"arrived\":$arrived}\n";
'

mtu() { # TOKEN ADDRESS PORT
  timeout 20 perl -e "$send_sizes" "$@" 2>/dev/null 8>&- || printf '{"sent":0,"arrived":0}\n'
}

# Listens for VRRP messages to everybody, which other groups of routers send every second. Prints their IDs
# and addresses.
# shellcheck disable=SC2016 # Perl's variables
readonly listen_for_routers='
  use Socket; use IO::Select;
  my ($address, %routers) = @ARGV;
  socket(my $socket, AF_INET, SOCK_RAW, 112) or die "$!\n";
  setsockopt($socket, 0, 35, inet_aton("224.0.0.18") . inet_aton($address)) or die "$!\n"; # IP_ADD_MEMBERSHIP
  my $wait = IO::Select->new($socket);
  for (my $end = time + 4; time < $end;) {
    next unless $wait->can_read(1) && recv($socket, my $packet, 200, 0);
    my $header = 4 * (ord($packet) & 15);
    next if length($packet) < $header + 8;
    my ($type, $id) = unpack("CC", substr($packet, $header, 2));
    $routers{"$id " . inet_ntoa(substr($packet, 12, 4))} = 1 if ($type & 15) == 1;
  }
  print "$_\n" for sort keys %routers;
'

routers() { # PRIVATE-IP
  local found
  mapfile -t found < <(timeout 20 perl -e "$listen_for_routers" "$1" 2>/dev/null 8>&-)
  printf '{"routers":true' && list found "${found[@]}" && printf '}\n'
}

resolve() { # HOST
  local address=''
  read -r address _ < <(timeout 5 getent ahostsv4 "$1" || timeout 5 getent ahostsv6 "$1")
  printf '{"resolve":true' && text address "$address" && printf '}\n'
}

# Listens on the ports and prints which ones were free. Answers every connection with the token and this
# node's name. Exits when standard input is closed, or after two minutes.
# shellcheck disable=SC2016 # Perl's variables
readonly listen_on_ports='
  use Socket; use IO::Socket::IP; use IO::Select;
  my ($name, $token, @ports) = @ARGV;
  my ($all, %tcp, @free) = (IO::Select->new(\*STDIN));
  $| = 1; $SIG{PIPE} = "IGNORE"; alarm 120;
  for my $wanted (@ports) {
    my ($protocol, $port) = split("/", $wanted);
    my @options = $protocol eq "tcp" ? (Listen => 128, ReuseAddr => 1) : ();
    my $socket;
    if ($protocol eq "vrrp") {
      $socket = IO::Socket->new();
      socket($socket, AF_INET, SOCK_RAW, $port) or next;
    } else {
      $socket = IO::Socket::IP->new(Proto => $protocol, LocalHost => "::", LocalPort => $port, V6Only => 0, @options)
        || IO::Socket::IP->new(Proto => $protocol, LocalHost => "0.0.0.0", LocalPort => $port, @options) or next;
    }
    $socket->blocking(0);
    $all->add($socket); $tcp{$socket} = $protocol eq "tcp"; push @free, "\"$wanted\"";
  }
  print "{\"listen\":[", join(",", @free), "]}\n";
  open(STDOUT, ">", "/dev/null");
  for (;;) {
    for my $ready ($all->can_read()) {
      exit if fileno($ready) == 0;
      if ($tcp{$ready}) {
        my $visitor = $ready->accept() or next;
        syswrite($visitor, "hakube-preflight $token $name\n");
      } elsif (my $sender = recv($ready, my $word, 200, 0)) {
        # The zeros are an invalid header, which keepalived ignores. The last line is the size of the packet.
        send($ready, "$1hakube-preflight $token $name\n$2", 0, $sender) if $word =~ /(^|\0{8})hakube-preflight \Q$token\E\n(\d*)/;
      }
    }
  }
'

listen() { # NAME TOKEN PROTOCOL/PORT…
  # Only this shell has the other end of the pipe, so the program exits with it.
  exec 8> >(exec perl -e "$listen_on_ports" "$@" 2>/dev/null)
}

# Connects to all targets at once. Prints the result for each, and the name of the node that answered with
# the token.
# shellcheck disable=SC2016 # Perl's variables
readonly probe_ports='
  use Socket qw(:DEFAULT inet_pton pack_sockaddr_in6); use IO::Socket; use IO::Select; use Errno qw(EINPROGRESS);
  my ($token, @targets) = @ARGV;
  my ($rounds, $round_seconds, @tries) = (8, 0.5);
  for my $target (@targets) {
    my ($protocol, $address, $port) = split("/", $target);
    my ($vrrp, $family) = ($protocol eq "vrrp", $address =~ /:/ ? AF_INET6 : AF_INET);
    my $udp = $vrrp || $protocol eq "udp";
    my $packed = inet_pton($family, $address);
    my $socket = IO::Socket->new();
    socket($socket, $family, $vrrp ? SOCK_RAW : $udp ? SOCK_DGRAM : SOCK_STREAM, $vrrp ? $port : 0) or die "$!\n";
    $socket->blocking(0);
    my $try = { socket => $socket, udp => $udp, header => $vrrp ? "\0" x 8 : "", state => "timeout", node => "", silent => 0 };
    push @tries, $try;
    next if connect($socket, $family == AF_INET6 ? pack_sockaddr_in6($port, $packed) : pack_sockaddr_in($port, $packed)) || $!{EINPROGRESS};
    $try->{state} = $!{ECONNREFUSED} ? "refused" : "unreachable"; $try->{ended} = 1;
  }
  sub failed { my ($try) = @_; $try->{state} = $!{ECONNREFUSED} ? "refused" : $!{ETIMEDOUT} ? "timeout" : "unreachable"; $try->{ended} = 1; }
  for my $round (1 .. $rounds) {
    my @open = grep { !$_->{ended} } @tries or last;
    for my $try (grep { $_->{udp} } @open) { send($try->{socket}, "$try->{header}hakube-preflight $token\n", 0) if $round <= 4; }
    my ($read, $write, $left) = (IO::Select->new(), IO::Select->new(), $round_seconds);
    for my $try (@open) {
      if ($try->{udp} || $try->{state} eq "open") { $read->add($try->{socket}); } else { $write->add($try->{socket}); }
    }
    my ($readable, $writable) = IO::Select->select($read, $write, undef, $round_seconds);
    my %ready = map { ($_ => 1) } @{ $readable || [] }, @{ $writable || [] };
    for my $try (@open) {
      my $socket = $try->{socket};
      if (!$ready{$socket}) {
        # The port is open but silent, so stop waiting early.
        $try->{ended} = 1 if $try->{state} eq "open" && !%ready && ++$try->{silent} >= 2;
      } elsif ($try->{udp} || $try->{state} eq "open") {
        my $got = sysread($socket, my $answer, 200);
        if (!defined $got) { failed($try) if $try->{udp}; $try->{ended} = 1; next; }
        my $node = $answer =~ /(?:^|\0{8})hakube-preflight \Q$token\E ([a-z0-9.-]{1,63})\n/ ? $1 : "";
        next if $try->{header} && !$node; # a message of keepalived
        $try->{state} = "open"; $try->{ended} = 1; $try->{node} = $node;
      } else {
        $! = unpack("i", getsockopt($socket, SOL_SOCKET, SO_ERROR));
        if ($! != 0) { failed($try); } else { $try->{state} = "open"; }
      }
    }
    redo if %ready && grep { !$_->{ended} } @tries;
  }
  print "{\"probe\":[", join(",", map { "{\"state\":\"$_->{state}\",\"node\":\"$_->{node}\"}" } @tries), "]}\n";
'

probe() { # TOKEN PROTOCOL/ADDRESS/PORT…
  # The program itself takes at most four seconds. This limit is for a machine that hangs.
  timeout 20 perl -e "$probe_ports" "$@" 2>/dev/null 8>&- || printf '{"probe":null}\n'
}

