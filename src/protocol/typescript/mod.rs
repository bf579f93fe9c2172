//! Generates the browser's TypeScript types for all frames, and the checks of a server's frames, from the Rust types,
//! and its slash commands from their table. The tests in this module compare the result with the committed TypeScript
//! files; with `CHAT_BLESS=1` they write the files instead.

mod checks;
mod requests;
mod slash_commands;

use std::any::TypeId;
use std::collections::{BTreeMap, HashSet};
use std::path::Path;

use ts_rs::{Config, TS, TypeVisitor};

pub(crate) use self::requests::{RequestRows, RequestSignature, request_signatures};
use crate::{ClientFrame, Re, ServerFrame};

const HEAD: &str = "// Made from src/protocol by `CHAT_BLESS=1 cargo test -p chat-protocol typescript`. Not to be edited.\n";

/// The TypeScript declarations, sorted by name, so that the file does not depend on the order in which `ts-rs` visits
/// the types.
struct Declarations<'a> {
    config: &'a Config,
    seen: HashSet<TypeId>,
    by_name: BTreeMap<String, String>,
    /// The right sides of the declarations, by name.
    definitions: BTreeMap<String, String>,
}

impl<'a> Declarations<'a> {
    fn new(config: &'a Config) -> Self {
        Declarations {
            config,
            seen: HashSet::new(),
            by_name: BTreeMap::new(),
            definitions: BTreeMap::new(),
        }
    }
}

impl TypeVisitor for Declarations<'_> {
    fn visit<T: TS + 'static + ?Sized>(&mut self) {
        if !self.seen.insert(TypeId::of::<T>()) {
            return;
        }
        // Built-in types such as numbers and lists have no output path, and need no declaration.
        if T::output_path().is_some() {
            let docs = T::docs().unwrap_or_default();
            // On the wire, a `history` request for the newest messages has no range fields, so its type is `{}`.
            let decl = T::decl(self.config).replace(r#""newest""#, "{}");
            let text = format!("{docs}export {decl}\n");
            self.by_name.insert(T::ident(self.config), text);
            let (_, definition) = decl.split_once(" = ").unwrap();
            self.definitions
                .insert(T::ident(self.config), definition.to_owned());
        }
        T::visit_dependencies(self);
        T::visit_generics(self);
    }
}

fn frame_types() -> String {
    let config = Config::new().with_large_int("number");
    let mut all = Declarations::new(&config);
    all.visit::<ServerFrame>();
    all.visit::<Re>();
    let mut requests = RequestRows::new(all);
    ClientFrame::describe(&mut requests);
    let request_types = requests.request_types();
    let answer_types = requests.answer_types();
    let all = requests.all;
    let body: Vec<String> = all.by_name.into_values().collect();
    let imports = "import * as check from \"./checks\";\n";
    let checks = checks::generate(&all.definitions);
    format!(
        "{imports}\n{}\n{request_types}\n{answer_types}\n{checks}",
        body.join("\n")
    )
}

fn without_comments(definition: &str) -> String {
    let mut parts = definition.split("/**");
    let first = parts.next().unwrap_or_default();
    let after_comments = parts.map(|part| part.split_once("*/").unwrap().1);
    std::iter::once(first).chain(after_comments).collect()
}

fn check_file(name: &str, body: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../../web/src/protocol")
        .join(name);
    let made = format!("{HEAD}\n{body}");
    if std::env::var_os("CHAT_BLESS").is_some() {
        std::fs::write(&path, &made).unwrap();
    }
    let committed = std::fs::read_to_string(&path).unwrap_or_default();
    assert!(
        committed == made,
        "web/src/protocol/{name} is out of date: CHAT_BLESS=1 cargo test -p chat-protocol typescript"
    );
}

#[test]
fn the_generated_typescript_types_are_up_to_date() {
    check_file("generated.ts", &frame_types());
}

#[test]
fn the_generated_slash_commands_are_up_to_date() {
    check_file("generatedCommands.ts", &slash_commands::names());
    check_file("generatedCommandHelp.ts", &slash_commands::help());
}
