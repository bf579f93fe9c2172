//! Lists the public items, one line each. A line begins with the item's path, so the sorted list reads by module.
//!
//! The line of an enum names its variants, that of a struct without private fields names its fields, and that of a
//! trait names what implementors must write. Adding one of those breaks other programs, and so it changes a line.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::paths::{Library, UNNAMED, id, is_public, kind, list as values, text};
use crate::signatures::Signatures;

/// Traits that the compiler implements and that stable Rust cannot name.
const UNSTABLE_TRAITS: [&str; 4] = [
    "Freeze",
    "StructuralPartialEq",
    "TrivialClone",
    "UnsafeUnpin",
];

pub fn list(json: &Value) -> BTreeSet<String> {
    let library = Library::new(json);
    let mut lister = Lister {
        library: &library,
        signatures: Signatures {
            library: &library,
            named: BTreeSet::new(),
        },
        lines: BTreeSet::new(),
    };
    let mut listed = BTreeSet::new();
    let mut pending: BTreeSet<u64> = library.paths.keys().copied().collect();
    // A signature can name a type that has no public path. Its fields and methods are public all the same.
    while !pending.is_empty() {
        for item in &pending {
            lister.item_with_all_paths(*item);
        }
        listed.append(&mut pending);
        pending = &lister.signatures.named - &listed;
    }
    lister.lines
}

struct Lister<'a> {
    library: &'a Library<'a>,
    signatures: Signatures<'a>,
    lines: BTreeSet<String>,
}

impl Lister<'_> {
    fn item_with_all_paths(&mut self, item: u64) {
        let name = self.library.name(item);
        let paths = self.library.paths.get(&item).into_iter().flatten();
        for path in paths.filter(|path| **path != name) {
            self.lines.insert(format!("{path} = {name}"));
        }
        if self.library.defines(item) {
            self.item(&name, self.library.item(item));
        }
    }

    fn item(&mut self, path: &str, item: &Value) {
        let (what, inner) = kind(&item["inner"]);
        let generics = self.signatures.generics(&inner["generics"]);
        let description = match what {
            "module" => "mod".to_owned(),
            "function" => self.signatures.function(inner),
            "constant" | "assoc_const" => format!("const {}", self.signatures.of(&inner["type"])),
            "static" => format!("static {}", self.signatures.of(&inner["type"])),
            "struct_field" => format!("field {}", self.signatures.of(inner)),
            "type_alias" | "assoc_type" => {
                let bounds = self.signatures.bounds(&inner["bounds"]);
                let target = self.signatures.after(" = ", &inner["type"]);
                format!("type{generics} {bounds}").trim_end().to_owned() + &target
            }
            "struct" => format!("struct{generics}{}", self.fields(path, &inner["kind"])),
            "variant" => format!("variant{}", self.fields(path, &inner["kind"])),
            "enum" => {
                let variants = self.members(path, values(&inner["variants"]), |_| true);
                format!("enum{generics} {{ {variants} }}")
            }
            "trait" => {
                let bounds = self.signatures.bounds(&inner["bounds"]);
                let required = self.members(path, values(&inner["items"]), is_required);
                format!("trait{generics} ({bounds}) {{ {required} }}")
            }
            unknown => panic!("tests/api cannot list {path}, an item of the kind {unknown}"),
        };
        let is_open = values(&item["attrs"]).contains(&Value::from("non_exhaustive"));
        self.lines.insert(if is_open {
            format!("{path} non_exhaustive {what}{generics}")
        } else {
            format!("{path} {description}")
        });
        for implementation in values(&inner["impls"]) {
            self.implementation(
                path,
                &self.library.item(id(implementation))["inner"]["impl"],
            );
        }
    }

    /// Lists the public fields, and returns what a literal of the struct or variant has to name.
    fn fields(&mut self, path: &str, shape: &Value) -> String {
        let (fields, open, close) = match kind(shape) {
            (_, Value::Null) => return String::new(),
            ("tuple", fields) => (values(fields), "(", ")"),
            (_, plain) => (values(&plain["fields"]), " { ", " }"),
        };
        let names = self.members(path, fields, |_| true);
        if fields
            .iter()
            .all(|field| is_public(self.library.item(id(field))))
        {
            format!("{open}{names}{close}")
        } else {
            format!("{open}..{close}")
        }
    }

    /// Lists the members of an item, and returns the sorted names of those that `wanted` accepts.
    fn members(&mut self, path: &str, ids: &[Value], wanted: fn(&Value) -> bool) -> String {
        let mut names = BTreeSet::new();
        let members = ids.iter().map(|member| self.library.item(id(member)));
        for member in members.filter(|member| is_public(member)) {
            let name = text(&member["name"]);
            self.item(&format!("{path}::{name}"), member);
            if wanted(member) {
                names.insert(name);
            }
        }
        Vec::from_iter(names).join(", ")
    }

    fn implementation(&mut self, path: &str, block: &Value) {
        if block["trait"].is_null() {
            self.members(path, values(&block["items"]), |_| true);
            return;
        }
        if !block["blanket_impl"].is_null() || block["is_negative"] == true {
            return;
        }
        let named_before = self.signatures.named.clone();
        let name = self.signatures.path(&block["trait"]);
        // Other programs cannot use a private trait, or a conversion from or to a private type.
        let implementor = self.signatures.of(&block["for"]);
        let is_private = name.contains(UNNAMED)
            || (implementor.contains(UNNAMED) && !implementor.starts_with(path));
        if is_private || UNSTABLE_TRAITS.contains(&name.as_str()) {
            self.signatures.named = named_before;
            return;
        }
        let mut line = format!("{path} impl {name}");
        if implementor != path {
            line += &format!(" for {implementor}");
        }
        for member in values(&block["items"]) {
            let member = self.library.item(id(member));
            if let ("assoc_type", inner) = kind(&member["inner"]) {
                let target = self.signatures.of(&inner["type"]);
                line += &format!(", {} = {target}", text(&member["name"]));
            }
        }
        self.lines.insert(line);
    }
}

/// Returns whether the member of a trait has no default.
fn is_required(member: &Value) -> bool {
    match kind(&member["inner"]) {
        ("function", function) => function["has_body"] == false,
        ("assoc_const", constant) => constant["value"].is_null(),
        (_, associated_type) => associated_type["type"].is_null(),
    }
}
