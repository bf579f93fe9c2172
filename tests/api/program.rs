//! Writes a program that names every listed path. So the compiler confirms what this test has read from rustdoc.

use std::collections::{BTreeMap, BTreeSet};

use crate::paths::UNNAMED;

const HEADER: &str = "#![allow(warnings)]\n#![deny(rustdoc::broken_intra_doc_links)]\n";

/// The description of each listed item, by its path.
type Items<'a> = BTreeMap<&'a str, &'a str>;

pub fn source(lines: &BTreeSet<String>) -> String {
    let items: Items = lines
        .iter()
        .filter_map(|line| line.split_once(' '))
        .filter(|(path, what)| !path.starts_with(UNNAMED) && !what.starts_with("impl "))
        .collect();
    let mut links = String::new();
    let mut statements = String::new();
    for (path, what) in &items {
        match statement(path, what, &items) {
            Some(statement) => statements += &format!("    {statement}\n"),
            None if what.starts_with("field") => links += &format!("/// [field@chat::{path}]\n"),
            None => links += &format!("/// [chat::{path}]\n"),
        }
    }
    format!("{HEADER}{links}pub fn main() {{\n{statements}}}\n")
}

/// Returns `None` for a member that code can name only with type arguments. A link in a comment needs none.
fn statement(path: &str, what: &str, items: &Items) -> Option<String> {
    let (parent, name) = path.rsplit_once("::").unwrap_or(("", path));
    let owner = items.get(parent).unwrap_or(&"mod");
    if *owner == "mod" || what.starts_with("variant") {
        Some(format!("use chat::{path} as _;"))
    } else if owner.starts_with("trait") || is_generic(owner) || is_generic(what) {
        None
    } else if what.starts_with("field") {
        // The name may be a keyword.
        let raw = if name.starts_with(char::is_numeric) {
            ""
        } else {
            "r#"
        };
        Some(format!(
            "|of| matches!(of, chat::{parent} {{ {raw}{name}: _, .. }});"
        ))
    } else {
        Some(format!("chat::{path};"))
    }
}

fn is_generic(description: &str) -> bool {
    let marks = ["struct<", "enum<", "fn<", "impl "];
    marks.iter().any(|mark| description.contains(mark))
}
