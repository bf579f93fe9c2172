# the web app's unit tests, and that web/dist matches the sources
npm_packages
step "web app: unit tests"
npm --prefix web run --silent test
step "web app: web/dist matches the sources"
npm --prefix web run --silent build -- --outDir "$target/web-dist" --emptyOutDir --logLevel warn
diff --recursive --brief "$target/web-dist" web/dist || fail "web/dist is out of date; run npm run build in web/ and commit it"
