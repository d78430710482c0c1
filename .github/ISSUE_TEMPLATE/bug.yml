name: Bug report
description: A command fails, gives a wrong result, or differs from Go's etcdctl
body:
  - type: markdown
    attributes:
      value: |
        **Remove passwords, tokens, private keys and private values from everything that you paste.** Command lines, aliases,
        reports and logs can also show your hosts, addresses and key names. Never attach a snapshot, an export or a data
        directory of a real cluster, because they contain every Secret.

        Report a vulnerability privately, as `SECURITY.md` describes.
  - type: textarea
    id: command
    attributes:
      label: Command and output
      description: >-
        The command line, its output and its exit code. If `etcdctl` is an alias or a wrapper, add its definition. If it is safe
        to repeat the command, add `--debug` for a trace.
      render: text
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: Expected result
      description: If Go's etcdctl has the command too, add the output of Go's etcdctl.
    validations:
      required: true
  - type: textarea
    id: build
    attributes:
      label: Build
      description: The output of `etcdctl version --build`.
      render: text
    validations:
      required: true
  - type: input
    id: etcd
    attributes:
      label: Release of etcd
      description: '`etcdctl endpoint status` shows the release. Also say how etcd is run, or write "none" if no server is involved.'
      placeholder: 3.5.30, kubeadm
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Report of doctor
      description: >-
        If a cluster is involved, the output of `etcdctl doctor`, which changes nothing. For a wrong verdict, give the output of
        `etcdctl doctor -w json`, and the member's log if you have it.
      render: text
