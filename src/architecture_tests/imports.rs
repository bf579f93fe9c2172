//! Finds the modules of its own crate that a source file uses.

use std::path::Path;

/// Returns the path of the module in `file`, below `src`: `["node", "store"]` for `src/node/store/mod.rs`.
pub(super) fn module_of(file: &Path) -> Vec<String> {
    let path = file.with_extension("");
    let names = path.iter().skip(1).map(|name| name.to_string_lossy());
    let names = names.filter(|name| name != "mod" && name != "lib");
    names.map(String::from).collect()
}

/// Returns every path in the code of `module` that begins with `crate` or `super`, as a path below `src`. A group
/// such as `super::{a, b::C}` gives one path for each member.
pub(super) fn used_paths(module: &[String], code: &str) -> Vec<Vec<String>> {
    let mut paths = Vec::new();
    for (keyword, start) in [
        ("crate::", &module[..module.len().min(1)]),
        ("super::", module),
    ] {
        for (at, _) in code.match_indices(keyword) {
            if !code[..at].ends_with("::") && !code[..at].ends_with("pub(in ") {
                read_tree(&mut &code[at..], start.to_vec(), &mut paths);
            }
        }
    }
    paths
}

/// Reads one path or group from the beginning of `rest`.
fn read_tree(rest: &mut &str, mut path: Vec<String>, paths: &mut Vec<Vec<String>>) {
    loop {
        *rest = rest.trim_start();
        if rest.starts_with('{') {
            while !rest.starts_with('}') {
                *rest = &rest[1..];
                read_tree(rest, path.clone(), paths);
                *rest = rest.trim_start_matches(|c| c != ',' && c != '}');
            }
            *rest = &rest[1..];
            return;
        }
        let after = rest.trim_start_matches(|c: char| c.is_alphanumeric() || c == '_');
        match &rest[..rest.len() - after.len()] {
            "" if after.starts_with('}') => return,
            "super" => drop(path.pop()),
            "crate" | "self" | "" => {}
            name => path.push(name.to_owned()),
        }
        *rest = after.strip_prefix("::").unwrap_or(after);
        if !after.starts_with("::") {
            return paths.push(path);
        }
    }
}

#[test]
fn paths_are_found_in_groups_and_in_expressions() {
    let module = module_of(Path::new("src/node/jobs/publish.rs"));
    let code = "use super::{import, forwarding::{self, Problems as P},\n}; fn f() { crate::rooms::lock(super::super::x) }";
    let paths = used_paths(&module, code);
    let paths: Vec<String> = paths.iter().map(|path| path.join("::")).collect();
    assert_eq!(
        paths,
        [
            "node::rooms::lock",
            "node::jobs::import",
            "node::jobs::forwarding",
            "node::jobs::forwarding::Problems",
            "node::x"
        ]
    );
}
