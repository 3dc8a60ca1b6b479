name: Feature or documentation
description: You cannot do something with hakube, or the documentation does not say how.
body:
  - type: textarea
    id: goal
    attributes:
      label: What do you want to do?
      description: Describe the task and your machines. If a page is wrong or unclear, name it.
    validations:
      required: true
  - type: textarea
    id: tried
    attributes:
      label: What have you tried?
      description: For example a hook, a setting, or the words that you searched for.
