# Reviews, deploys and renews a cluster with GitLab CI. hakube's docs/ci.md explains the jobs.
# Save this file as .gitlab-ci.yml, in the repository that has cluster.yaml at its top.
variables:
  # The jobs build hakube. Put in the address of your copy of its repository, and a commit that you have tested.
  HAKUBE_SOURCE: https://git.example.invalid/hakube.git
  HAKUBE_VERSION: main
  GIT_DEPTH: 0

default:
  image: node:26-bookworm
  before_script:
    - git clone --quiet "$HAKUBE_SOURCE" /tmp/hakube
    - git -C /tmp/hakube checkout --quiet "$HAKUBE_VERSION"
    - (cd /tmp/hakube && npx --yes deno@2.9.6 task compile)
    - export PATH="/tmp/hakube/dist:$PATH"

# Shows what a merge request would change. Never give this job a secret.
review:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  script:
    - hakube validate
    - hakube inspect --html cluster.html
    # Only a pipeline for merged results has the first variable.
    - base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
    - git diff --quiet "$base" -- assets/scripts assets/manifest.json || hakube diff --exit-code
    - before=$(mktemp -d) && git archive "$base" | tar -x -C "$before"
    - diff -u <(cd "$before" && hakube show) <(hakube show) >access.diff || true
    - git diff --text "$base" -- assets/known_hosts assets/cluster.json >>access.diff
    - git diff --name-status "$base" -- assets ':!assets/scripts' >>access.diff
    - git restore --source="$base" assets
    - hakube diff 2>&1 | tee changes.diff
  artifacts:
    expose_as: Changes on the nodes
    paths: [changes.diff, access.diff, cluster.html]

# Applies the definition when a person starts the job, and commits the assets, also after a failure.
deploy:
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $CI_PIPELINE_SOURCE != "schedule"
      when: manual
  environment: production
  resource_group: cluster
  script:
    - chmod 600 "$AGE_KEY"
    - export HAKUBE_IDENTITY_FILE="$AGE_KEY"
    - hakube render
    - hakube apply --yes
    - hakube verify
  after_script: &save
    - git clean --quiet --force -dX assets
    - rm -rf snapshots
    - remote="https://ci:$PUSH_TOKEN@$CI_SERVER_HOST/$CI_PROJECT_PATH.git"
    - |
        git add assets
        if ! git diff --cached --quiet; then
          git config user.name hakube
          git config user.email hakube@localhost
          git commit --quiet --message 'Update the assets'
          commit=$(git rev-parse HEAD)
          git pull --quiet --rebase origin "$CI_DEFAULT_BRANCH" &&
            git push "$remote" "HEAD:$CI_DEFAULT_BRANCH" ||
            { git push "$remote" "$commit:refs/heads/assets-$CI_JOB_ID"; exit 1; }
        fi
  artifacts:
    when: on_failure
    paths: [logs]

# Renews the certificates that expire soon. It fails if any certificate still has fewer than 30 days left.
# It runs only if you create a pipeline schedule for the default branch.
renew:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  environment: production
  resource_group: cluster
  script:
    - chmod 600 "$AGE_KEY"
    - export HAKUBE_IDENTITY_FILE="$AGE_KEY"
    - hakube certs renew --yes
    - hakube certs list --warn-days 30
  after_script: *save
