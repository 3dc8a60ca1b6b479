name: Bug
description: hakube fails, or does something else than its documentation says.
body:
  - type: markdown
    attributes:
      value: |
        **Never attach `assets/`, an export of it, a kubeconfig or a snapshot.** They control your cluster.
        The section "Report a bug" in `docs/troubleshooting.md` says what is safe to attach.

        Report a vulnerability in private, as `SECURITY.md` describes.
  - type: textarea
    id: problem
    attributes:
      label: What did you do, and what did you expect?
      description: Also say whether it happens each time, and whether the cluster is new or already running.
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: The command and all its output
      render: text
    validations:
      required: true
  - type: textarea
    id: version
    attributes:
      label: Version
      description: The output of `hakube version`.
      render: text
    validations:
      required: true
  - type: input
    id: machines
    attributes:
      label: Machines
      placeholder: Debian 13 on amd64, virtual machines, three masters and two workers
  - type: textarea
    id: archive
    attributes:
      label: Support archive
      description: >-
        Run `hakube support` next to your definition, and drag the file here. It also works while the cluster is down.
        It has the names and addresses of your machines, and logs with free text, so read it first.
