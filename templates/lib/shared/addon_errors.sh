# shellcheck shell=bash
# Keeps secrets out of the errors of add-ons.

# Errors of Helm and kubectl quote whole objects, as JSON or as Go prints them. They can have old or generated
# passwords, which hakube does not know and cannot mask.
without_objects() { sed --unbuffered --regexp-extended 's/(\{\\*"|&?\{?map\[|\[\]byte\{).*[]}]/[an object]/'; }
