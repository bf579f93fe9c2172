//! Compresses the files of the web app at build time. The highest compression level is slow, so compressing at
//! run time would make the web server start much more slowly. The compressed files are not checked in, because
//! different versions of a compressor write different output.
//!
//! This script writes `assets.rs`, a list of `File { path, coding, bytes }`, into cargo's `OUT_DIR`.

use std::fmt::Write as _;
use std::io;
use std::path::{Path, PathBuf};
use std::{env, fs};

/// The output folder of `npm run build`.
const DIST: &str = "../../web/dist";

/// Files with fewer bytes are not compressed, because they gain nothing from it.
const COMPRESS_BYTES_MIN: usize = 512;

/// These file types are already compressed.
const COMPRESSED_KINDS: [&str; 3] = ["png", "webp", "woff2"];

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed={DIST}");
    println!("cargo::rerun-if-changed=build.rs");
    let root = PathBuf::from(variable("CARGO_MANIFEST_DIR")?).join(DIST);
    let out = PathBuf::from(variable("OUT_DIR")?);
    let mut files = Vec::new();
    collect(&root, &mut files)?;
    files.sort();
    let mut list = String::from("&[\n");
    for (number, file) in files.iter().enumerate() {
        let path = file.strip_prefix(&root).map_err(io::Error::other)?;
        let plain = fs::read(file)?;
        let kind = file.extension().and_then(|kind| kind.to_str());
        let is_compressed = kind.is_some_and(|kind| COMPRESSED_KINDS.contains(&kind));
        let (coding, bytes) = if is_compressed || plain.len() < COMPRESS_BYTES_MIN {
            ("Plain", file.clone())
        } else {
            let compressed = out.join(format!("{number}.br"));
            fs::write(&compressed, brotli(&plain)?)?;
            ("Brotli", compressed)
        };
        let path = path.to_string_lossy();
        let _ = writeln!(
            list,
            "    File {{ path: {path:?}, coding: Coding::{coding}, bytes: include_bytes!({bytes:?}) }},"
        );
    }
    list.push_str("]\n");
    fs::write(out.join("assets.rs"), list)
}

fn variable(name: &str) -> io::Result<String> {
    env::var(name).map_err(io::Error::other)
}

fn collect(folder: &Path, files: &mut Vec<PathBuf>) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            collect(&path, files)?;
        } else {
            files.push(path);
        }
    }
    Ok(())
}

fn brotli(bytes: &[u8]) -> io::Result<Vec<u8>> {
    // The best quality takes nine seconds after each change of the web app, which only a server's build should spend.
    let is_optimised = variable("OPT_LEVEL")? != "0";
    let parameters = brotli::enc::BrotliEncoderParams {
        quality: if is_optimised { 11 } else { 4 },
        size_hint: bytes.len(),
        ..Default::default()
    };
    let mut out = Vec::new();
    brotli::BrotliCompress(&mut &*bytes, &mut out, &parameters)?;
    Ok(out)
}
