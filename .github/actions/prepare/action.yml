name: Prepare
description: Lets Git read the checkout, which belongs to another user, and restores the compiler cache.
runs:
  using: composite
  steps:
    - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
    - uses: actions/cache@v4
      with:
        path: /ccache
        key: ccache-${{ github.sha }}
        restore-keys: ccache-
