//! Compares the library's public API with the list in `public-api.txt`, and fails on any difference.
//!
//! With `CHAT_BLESS=1` it adds new lines to the list. It never removes a line, because released programs rely on each.
//!
//! The list is made here from rustdoc's JSON. `cargo public-api` does not fit: it names a type by the file that defines
//! it, so moving a file would change the list, and it leaves out types that are public without having a public name.
//! Neither it nor `cargo semver-checks` follows a `pub use` into another crate.

mod crates;
mod items;
mod paths;
mod program;
mod signatures;

use std::collections::BTreeSet;
use std::path::Path;
use std::process::{Command, ExitCode, Stdio};
use std::{env, fs};

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;

use crate::paths::{list, text};

const LIST: &str = "tests/api/public-api.txt";

fn main() -> ExitCode {
    match compare() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error:#}");
            ExitCode::FAILURE
        }
    }
}

fn compare() -> Result<()> {
    let listed = fs::read_to_string(LIST).with_context(|| format!("cannot read {LIST}"))?;
    let listed: BTreeSet<String> = listed.lines().map(str::to_owned).collect();
    let public = items::list(&rustdoc_json()?);
    let removed = &listed - &public;
    let added = &public - &listed;
    for line in &removed {
        println!("- {line}");
    }
    for line in &added {
        println!("+ {line}");
    }
    if !removed.is_empty() {
        bail!("the lines with - are released and must stay; put the new thing beside them");
    }
    if env::var_os("CHAT_BLESS").is_some() {
        let text: String = public.iter().map(|line| format!("{line}\n")).collect();
        fs::write(LIST, text)?;
    } else if !added.is_empty() {
        bail!(
            "the lines with + are new in the public API; make them pub(crate), leave them out of \
             src/public_api/, or promise them for good with CHAT_BLESS=1 cargo test --test api"
        );
    }
    println!("the public API is as listed: {} lines", public.len());
    compile(&program::source(&public))?;
    println!("a program that names every listed path compiles");
    Ok(())
}

fn rustdoc_json() -> Result<Value> {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("doc");
    let workspace = cargo_json(&["metadata", "--no-deps", "--format-version=1"])?;
    // `chat` sorts first.
    let names: BTreeSet<String> = list(&workspace[0]["packages"])
        .iter()
        .map(|package| text(&package["name"]).replace('-', "_"))
        .collect();
    for name in &names {
        // Cargo does not run rustdoc while the HTML pages are up to date.
        let _ = fs::remove_file(folder.join(name).join("index.html"));
    }
    let status = cargo()
        .args(["doc", "--quiet", "--locked", "--lib", "--no-deps"])
        .env("RUSTDOC", fs::canonicalize("tests/api/rustdoc")?)
        .status()?;
    ensure!(status.success(), "rustdoc failed");
    let mut described = Vec::new();
    for name in &names {
        let path = folder.join(name).with_extension("json");
        let json = fs::read(&path).with_context(|| format!("cannot read {}", path.display()))?;
        described.push(serde_json::from_slice(&json)?);
    }
    Ok(crates::join(described))
}

/// Checks the code and the links of a program that knows no crate but `chat`.
fn compile(source: &str) -> Result<()> {
    let built = cargo_json(&["check", "--lib", "--message-format=json"])?;
    let library = built.iter().rfind(|line| line["target"]["name"] == "chat");
    let library = Path::new(text(
        &library.context("chat was not built")?["filenames"][0],
    ));
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"));
    let file = folder.join("every_path.rs");
    fs::write(&file, source)?;
    for (tool, option) in [
        ("rustc", "--emit=metadata"),
        ("rustdoc", "--crate-type=bin"),
    ] {
        let status = Command::new(tool)
            .args([option, "--edition=2024", "--out-dir"])
            .args([folder, &file])
            .arg(format!("--extern=chat={}", library.display()))
            .arg(format!(
                "-Ldependency={}",
                library.with_file_name("").display()
            ))
            .status()?;
        ensure!(status.success(), "{tool} rejects {}", file.display());
    }
    Ok(())
}

/// Returns cargo without the variables that describe this test's package. Build scripts such as ring's watch them, so
/// the next build would compile those libraries again.
fn cargo() -> Command {
    let mut cargo = Command::new(env!("CARGO"));
    for (name, _) in env::vars_os() {
        let text = name.to_string_lossy();
        if text.starts_with("CARGO_PKG_")
            || text.starts_with("CARGO_MANIFEST_")
            || text == "OUT_DIR"
        {
            cargo.env_remove(name);
        }
    }
    cargo
}

/// Runs cargo, and returns the lines of JSON that it prints.
fn cargo_json(arguments: &[&str]) -> Result<Vec<Value>> {
    let output = cargo()
        .args(arguments)
        .args(["--quiet", "--locked"])
        .stderr(Stdio::inherit())
        .output()?;
    ensure!(output.status.success(), "cargo {} failed", arguments[0]);
    let lines = serde_json::Deserializer::from_slice(&output.stdout).into_iter();
    Ok(lines.collect::<Result<_, _>>()?)
}
