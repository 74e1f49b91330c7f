name: Install micromamba
description: Puts micromamba on the PATH. With it, .ci/run gets the programs that tests need.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        "$CONDA/bin/conda" create -y -q -p "$RUNNER_TEMP/micromamba" --override-channels -c conda-forge micromamba
        mkdir "$RUNNER_TEMP/bin" && ln -s "$RUNNER_TEMP/micromamba/bin/micromamba" "$RUNNER_TEMP/bin/"
        echo "$RUNNER_TEMP/bin" >>"$GITHUB_PATH"
