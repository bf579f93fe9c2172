//! Compares the library's public API with the list in `public-api.txt`, and fails on any difference.
//!
//! With `CHAT_BLESS=1` it adds new lines to the list. It never removes a line, because released programs rely on each.
//!
//! The list is made here from rustdoc's JSON. `cargo public-api` does not fit: it names a type by the file that defines
//! it, so moving a file would change the list, and it leaves out types that are public without having a public name.

mod items;
mod paths;
mod signatures;

use std::collections::BTreeSet;
use std::path::Path;
use std::process::{Command, ExitCode};
use std::{env, fs};

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;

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
    let (removed, added) = (&listed - &public, &public - &listed);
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
            "the lines with + are new in the public API; make them pub(crate), or promise them for good \
             with CHAT_BLESS=1 cargo test --test api"
        );
    }
    println!("the public API is as listed: {} lines", public.len());
    Ok(())
}

fn rustdoc_json() -> Result<Value> {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("doc");
    // Cargo does not run rustdoc while the HTML pages are up to date.
    let _ = fs::remove_file(folder.join("chat/index.html"));
    let status = Command::new(env!("CARGO"))
        .args(["doc", "--quiet", "--locked", "--lib", "--no-deps"])
        .env("RUSTDOC", fs::canonicalize("tests/api/rustdoc")?)
        .status()?;
    ensure!(status.success(), "rustdoc failed");
    let path = folder.join("chat.json");
    let json = fs::read(&path).with_context(|| format!("cannot read {}", path.display()))?;
    Ok(serde_json::from_slice(&json)?)
}
