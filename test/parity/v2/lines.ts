/** The v2 command lines that are compared with Go's etcdctl. The lines of a list run in their order on one cluster. */
const lines = (text: string): string[] => text.trim().split(/\n\s*/);

export const KEYS = lines(`
  etcdctl ls
  etcdctl set /a 1
  etcdctl get a
  etcdctl -o extended set /a 2
  etcdctl -o json get --quorum /a
  etcdctl -output=extended get /a -q
  etcdctl -o yaml get /a
  etcdctl get /missing
  etcdctl -o json get /missing
  etcdctl mk /a 3
  etcdctl mk /d/e/f 3
  etcdctl -o json mk --in-order /queue job
  etcdctl update /a 4
  etcdctl update /missing 4
  etcdctl set /a 5 --swap-with-value 4
  etcdctl set --swap-with-value=4 /a 6
  etcdctl set --swap-with-index 1 /a 6
  etcdctl -o json set --ttl 9000 /expires 1
  etcdctl set --ttl 0 /negative -1
  etcdctl set -- /negative -2
  etcdctl set /a/b 1
  etcdctl set /d 1
  etcdctl mkdir /m
  etcdctl mkdir /m
  etcdctl -o extended mkdir /m/n
  etcdctl setdir /s --ttl 9000
  etcdctl setdir /s
  etcdctl -o json updatedir /m --ttl 9000
  etcdctl updatedir /missing
  etcdctl get /d
  etcdctl ls --sort
  etcdctl ls / -r -p --sort
  etcdctl ls /a
  etcdctl -o json ls --recursive --sort /d
  etcdctl -o extended ls /d
  etcdctl watch --after-index 1 /a
  etcdctl -o extended watch -r --after-index 1 /d
  etcdctl rm /d
  etcdctl rm --dir /d
  etcdctl rmdir /m/n
  etcdctl -o json rmdir /m
  etcdctl rmdir /negative
  etcdctl rm --with-value 0 /a
  etcdctl rm --with-index 1 /a
  etcdctl rm --with-value 5 /a
  etcdctl -o extended rm /expires
  etcdctl rm -r /d
  etcdctl rm -r /
`);

export const ODD_INPUT = lines(String.raw`
  etcdctl set '/a b/ü?x=1&y#%2F+;' ' <ü> & "q" + %41 = \ '
  etcdctl -o json get '/a b/ü?x=1&y#%2F+;'
  etcdctl set --swap-with-value ' <ü> & "q" + %41 = \ ' '/a b/ü?x=1&y#%2F+;' '😀'
  etcdctl set //x/./y/../z/ ''
  etcdctl set /_hidden h; etcdctl ls --sort; etcdctl get /_hidden
  etcdctl set /dashes --
  printf 'two\nlines\t\001\n' | etcdctl -o json set /stdin
  printf '\377\376' | etcdctl set /bytes
  printf '\357\273\277x' | etcdctl set /marked
  etcdctl set "$(printf '/k\377')" v
  head -c 300000 /dev/zero | tr '\0' x | etcdctl set /large | cksum; etcdctl rm /large | cksum
  etcdctl get ''
  etcdctl set /empty </dev/null
  etcdctl get
  etcdctl set
  etcdctl exec-watch /a
  etcdctl exec-watch --after-index 1 /dashes -- no-such-program
  etcdctl set /a -1
  etcdctl set --ttl x /a 1
  etcdctl ls --sort=x
  etcdctl --timeout 3 ls
  etcdctl ls --endpoints $URLS
  etcdctl --version
  etcdctl -v
  etcdctl --debug --no-sync set /a 'b c' 2>&1
  etcdctl --endpoints $DEAD get /a
  etcdctl --endpoints $DEAD --no-sync get /a
  etcdctl --endpoints $DEAD cluster-health
  etcdctl --endpoints $DEAD,$URLS set /a 7
  etcdctl --endpoints $DEAD --endpoints $URLS/ get /a
  etcdctl -C $DEAD get /a
  ETCDCTL_ENDPOINTS= etcdctl -C $URLS get /a
  ETCDCTL_ENDPOINTS= ETCDCTL_PEERS=$URLS etcdctl get /a
  ETCDCTL_ENDPOINTS= ETCDCTL_ENDPOINT=$URLS etcdctl --peers $DEAD get /a
  ETCDCTL_CACERT=missing ETCDCTL_USER=nobody ETCDCTL_WRITE_OUT=x etcdctl get /a
  ETCDCTL_API=3 etcdctl get /a
  ETCDCTL_API=3 etcdctl version
`);

export const AUTH = lines(`
  etcdctl user list
  etcdctl auth enable
  etcdctl user add root:secret
  echo 'p:ä ss' | etcdctl user add 'a b'
  etcdctl user add ann:one
  etcdctl user add
  etcdctl user get nobody
  etcdctl role add app
  etcdctl role add app
  etcdctl role grant app --path /app/x --rw
  etcdctl role grant app --path /app/x --read
  etcdctl role grant --write --path '/logs/*' app
  etcdctl role grant app --path app --read
  etcdctl role grant app --path /app --read --write
  etcdctl role grant app
  etcdctl role revoke app --path /never --read
  etcdctl role get app
  etcdctl user grant ann --roles app
  etcdctl user grant ann --roles app
  etcdctl user grant 'a b' --roles app --roles root
  etcdctl user grant ann
  etcdctl user get ann
  etcdctl user get 'a b'
  etcdctl auth enable
  etcdctl user list
  etcdctl role list
  etcdctl -u root:secret role list
  etcdctl -u root:secret role revoke guest --path '/*' --readwrite
  etcdctl set /app/x 1
  etcdctl -u ann:one set /app/x 1
  etcdctl -u ann:wrong get /app/x
  ETCDCTL_USERNAME='a b:p:ä ss' etcdctl get /app/x
  echo two | etcdctl -u root:secret user passwd ann
  echo two | etcdctl -u ann get /app/x
  etcdctl member add m2 http://127.0.0.1:1
  etcdctl cluster-health
  etcdctl -u root:secret user revoke ann --roles app
  etcdctl -u root:secret user remove root
  etcdctl -u root:secret auth disable
  etcdctl user remove ann
  etcdctl role remove app
  etcdctl role remove app
  etcdctl auth disable now
`);

export const MUTUAL_TLS = lines(`
  etcdctl $TLS set /a 1
  etcdctl $TLS cluster-health
  etcdctl $TLS member list
  etcdctl $TLS watch --after-index 1 /a
  ETCDCTL_CA_FILE=pki/ca.crt ETCDCTL_CERT_FILE=pki/client.crt ETCDCTL_KEY_FILE=pki/client.key etcdctl get /a
  etcdctl --cert-file pki/client.crt --key-file pki/client.key get /a
  etcdctl --ca-file pki/ca.crt set /a 2
  etcdctl $TLS --ca-file pki/other-ca.crt cluster-health
  etcdctl --ca-file missing get /a
`);

export const MEMBERS = lines(`
  etcdctl cluster-health
  etcdctl member list
  etcdctl member list all
  etcdctl member add m4
  etcdctl member add m4 http://127.0.0.1
  etcdctl member remove m1
  etcdctl member remove 123
  etcdctl member update 123 http://127.0.0.1:1
`);

/** etcd refuses a new member until the others have been connected for five seconds. */
export const NEW_MEMBER = lines(String.raw`
  until etcdctl member add m4 http://127.0.0.1:1 >out 2>&1; do sleep 1; done; tr ',"' '\n\n' <out | sort
  etcdctl member list | grep unstarted
  etcdctl cluster-health | grep -v 'is healthy'
  etcdctl member update $(awk '/^Added/ { print $7 }' out) http://127.0.0.1:3,http://127.0.0.1:2
  etcdctl member remove $(awk '/^Added/ { print $7 }' out)
`);

export const MEMBER_DOWN = lines(`
  etcdctl cluster-health
  etcdctl member list
  etcdctl set /a 1
  etcdctl get -q /a
`);

export const NO_QUORUM = lines(`
  etcdctl cluster-health
  etcdctl get /a
  etcdctl --no-sync --endpoints $FIRST --timeout 1s --total-timeout 30s set /a 2
  etcdctl --no-sync --endpoints $FIRST --timeout 30s --total-timeout 1s get -q /a
  etcdctl --no-sync --endpoints $FIRST member list
`);
