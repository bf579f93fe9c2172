# `format` and `clippy`
part format
part clippy
