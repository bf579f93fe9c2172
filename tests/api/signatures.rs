//! Writes rustdoc's types and signatures as Rust, without the names of parameters.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::paths::{Library, id, kind, list, text};

pub struct Signatures<'a> {
    pub library: &'a Library<'a>,
    /// The ids of the library's types and traits that the signatures have named so far.
    pub named: BTreeSet<u64>,
}

impl Signatures<'_> {
    pub fn function(&mut self, function: &Value) -> String {
        let qualifiers = ["const", "async", "unsafe"]
            .iter()
            .filter(|word| function["header"][format!("is_{word}")] == true);
        let qualifiers: String = qualifiers.map(|word| format!("{word} ")).collect();
        let generics = self.generics(&function["generics"]);
        let signature = &function["sig"];
        let inputs = self.join(&signature["inputs"], ", ", |all, input| all.of(&input[1]));
        let output = self.after(" -> ", &signature["output"]);
        format!("{qualifiers}fn{generics}({inputs}){output}")
    }

    /// Writes a type.
    pub fn of(&mut self, of: &Value) -> String {
        match kind(of) {
            ("resolved_path", path) => self.path(path),
            ("generic" | "primitive", name) => text(name).to_owned(),
            ("tuple", parts) => format!("({})", self.join(parts, ", ", Self::of)),
            ("slice", part) => format!("[{}]", self.of(part)),
            ("array", array) => format!("[{}; {}]", self.of(&array["type"]), text(&array["len"])),
            ("function_pointer", function) => self.function(function),
            ("impl_trait", bounds) => format!("impl {}", self.bounds(bounds)),
            ("dyn_trait", object) => {
                let traits = self.join(&object["traits"], " + ", |all, t| all.path(&t["trait"]));
                format!("dyn {traits}")
            }
            ("borrowed_ref", reference) => {
                let lifetime = reference["lifetime"].as_str();
                let lifetime = lifetime.map_or(String::new(), |name| format!("{name} "));
                let mutable = reference["is_mutable"] == true;
                let mutable = if mutable { "mut " } else { "" };
                format!("&{lifetime}{mutable}{}", self.of(&reference["type"]))
            }
            ("qualified_path", path) => {
                format!("{}::{}", self.of(&path["self_type"]), text(&path["name"]))
            }
            (unknown, _) => panic!("tests/api cannot write a type of the kind {unknown}"),
        }
    }

    /// Writes `prefix` and a type, or nothing if there is no type.
    pub fn after(&mut self, prefix: &str, of: &Value) -> String {
        match of {
            Value::Null => String::new(),
            of => format!("{prefix}{}", self.of(of)),
        }
    }

    /// Writes the name of a type or trait with its arguments.
    pub fn path(&mut self, path: &Value) -> String {
        let item = id(&path["id"]);
        if self.library.defines(item) {
            self.named.insert(item);
        }
        let arguments = match kind(&path["args"]) {
            ("angle_bracketed", all) => in_angle_brackets([
                self.join(&all["args"], ", ", Self::argument),
                self.join(&all["constraints"], ", ", Self::constraint),
            ]),
            ("parenthesized", call) => {
                let inputs = self.join(&call["inputs"], ", ", Self::of);
                format!("({inputs}){}", self.after(" -> ", &call["output"]))
            }
            _ => String::new(),
        };
        self.library.name(item) + &arguments
    }

    /// Writes the parameters and, among them, the conditions of a `where` clause.
    pub fn generics(&mut self, generics: &Value) -> String {
        in_angle_brackets([
            self.join(&generics["params"], ", ", Self::parameter),
            self.join(&generics["where_predicates"], ", ", Self::condition),
        ])
    }

    pub fn bounds(&mut self, bounds: &Value) -> String {
        self.join(bounds, " + ", |all, bound| match kind(bound) {
            ("trait_bound", bound) if bound["modifier"] == "maybe" => "?Sized".to_owned(),
            ("trait_bound", bound) => all.path(&bound["trait"]),
            ("use", names) => {
                let names = all.join(names, ", ", |_, name| text(kind(name).1).to_owned());
                format!("use<{names}>")
            }
            (_, lifetime) => text(lifetime).to_owned(),
        })
    }

    fn parameter(&mut self, parameter: &Value) -> String {
        let name = text(&parameter["name"]);
        let details = kind(&parameter["kind"]).1;
        if details["is_synthetic"] == true {
            // An `impl Trait` argument, which the signature shows already.
            return String::new();
        }
        let bounds = self.bounds(&details["bounds"]) + &self.after("", &details["type"]);
        let colon = if bounds.is_empty() { "" } else { ": " };
        let default = Some(&details["default"]).filter(|default| default.is_object());
        let default = self.after(" = ", default.unwrap_or(&Value::Null));
        format!("{name}{colon}{bounds}{default}")
    }

    fn condition(&mut self, condition: &Value) -> String {
        match kind(condition) {
            ("bound_predicate", on) => {
                format!("{}: {}", self.of(&on["type"]), self.bounds(&on["bounds"]))
            }
            _ => condition.to_string(),
        }
    }

    fn argument(&mut self, argument: &Value) -> String {
        match kind(argument) {
            ("type", of) => self.of(of),
            ("const", constant) => text(&constant["expr"]).to_owned(),
            (_, lifetime) => text(lifetime).to_owned(),
        }
    }

    fn constraint(&mut self, constraint: &Value) -> String {
        let name = text(&constraint["name"]);
        match kind(&constraint["binding"]) {
            ("equality", term) => format!("{name} = {}", self.argument(term)),
            (_, bounds) => format!("{name}: {}", self.bounds(bounds)),
        }
    }

    fn join(
        &mut self,
        values: &Value,
        separator: &str,
        write: impl Fn(&mut Self, &Value) -> String,
    ) -> String {
        let parts = list(values).iter().map(|value| write(self, value));
        let parts: Vec<String> = parts.filter(|part| !part.is_empty()).collect();
        parts.join(separator)
    }
}

fn in_angle_brackets(parts: [String; 2]) -> String {
    let parts: Vec<String> = parts.into_iter().filter(|part| !part.is_empty()).collect();
    if parts.is_empty() {
        String::new()
    } else {
        format!("<{}>", parts.join(", "))
    }
}
