# the workflows for GitHub, with actionlint
command -v actionlint >/dev/null || conda_packages actionlint actionlint
step "the workflows for GitHub"
actionlint .github/workflows/*.yml
