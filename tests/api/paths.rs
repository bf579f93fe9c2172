//! Finds the paths under which other programs can name each item of the library.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

/// Stands in place of the path of a type that has no public one.
pub const UNNAMED: &str = "(unnamed)";

/// The library as rustdoc describes it.
pub struct Library<'a> {
    json: &'a Value,
    /// The public paths of each item, by the item's id. The shortest path comes first.
    pub paths: BTreeMap<u64, Vec<String>>,
}

impl<'a> Library<'a> {
    pub fn new(json: &'a Value) -> Library<'a> {
        let mut library = Library {
            json,
            paths: BTreeMap::new(),
        };
        library.visit_module(id(&json["root"]), "", &mut Vec::new());
        for paths in library.paths.values_mut() {
            paths.sort_by_key(|path| (path.matches("::").count(), path.clone()));
            paths.dedup();
        }
        library
    }

    /// Returns the item, or null if it belongs to a crate outside the workspace.
    pub fn item(&self, id: u64) -> &'a Value {
        &self.json["index"][id.to_string()]
    }

    /// Returns whether this library defines the item.
    pub fn defines(&self, id: u64) -> bool {
        self.item(id)["crate_id"] == 0
    }

    /// Returns a name that stays when the item moves to another file, here or in another crate.
    pub fn name(&self, id: u64) -> String {
        if let Some(paths) = self.paths.get(&id).filter(|_| self.defines(id)) {
            return paths[0].clone();
        }
        let path = list(&self.json["paths"][id.to_string()]["path"]);
        let last = text(path.last().unwrap_or(&self.item(id)["name"]));
        match path.first().map_or("chat", text) {
            "std" | "core" | "alloc" => last.to_owned(),
            own if own == "chat" || own.starts_with("chat_") => format!("{UNNAMED}::{last}"),
            other_crate => format!("{other_crate}::{last}"),
        }
    }

    fn visit_module(&mut self, module: u64, prefix: &str, parents: &mut Vec<u64>) {
        parents.push(module);
        for (name, member) in self.members(module, &mut BTreeSet::new()) {
            let path = format!("{prefix}{name}");
            if kind(&self.item(member)["inner"]).0 == "module" && !parents.contains(&member) {
                self.visit_module(member, &format!("{path}::"), parents);
            }
            self.paths.entry(member).or_default().push(path);
        }
        parents.pop();
    }

    /// Returns the names and ids of all that a module exports, also through `pub use`.
    fn members(&self, module: u64, globbed: &mut BTreeSet<u64>) -> Vec<(&'a str, u64)> {
        let mut named = Vec::new();
        let mut from_globs = Vec::new();
        let inner = kind(&self.item(module)["inner"]).1;
        for member in [&inner["items"], &inner["variants"]].map(list).concat() {
            let item = self.item(id(&member));
            match kind(&item["inner"]) {
                _ if !is_public(item) => {}
                ("use", import) if import["is_glob"] == true => {
                    if globbed.insert(id(&import["id"])) {
                        from_globs.extend(self.members(id(&import["id"]), globbed));
                    }
                }
                ("use", import) => named.push((text(&import["name"]), id(&import["id"]))),
                _ => named.push((text(&item["name"]), id(&member))),
            }
        }
        // A name in the module hides the same name from a glob.
        from_globs.retain(|(name, _)| named.iter().all(|(other, _)| other != name));
        [named, from_globs].concat()
    }
}

/// Splits one of rustdoc's enums into the name of its variant and its content.
pub fn kind(value: &Value) -> (&str, &Value) {
    match value.as_object().and_then(|object| object.iter().next()) {
        Some((name, content)) => (name, content),
        None => (text(value), &Value::Null),
    }
}

/// Returns whether the item has `pub`, or needs none, as the variants of an enum do.
pub fn is_public(item: &Value) -> bool {
    matches!(text(&item["visibility"]), "public" | "default")
}

pub fn id(value: &Value) -> u64 {
    value.as_u64().expect("an id is a number")
}

pub fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
