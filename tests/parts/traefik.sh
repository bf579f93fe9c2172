# the manual's recipe for Traefik, which micromamba downloads (as root)
prepare "${rust_programs[@]}" "${story_programs[@]}"
conda_packages traefik traefik
offline_story traefik
