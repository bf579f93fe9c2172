//! Generates the browser's TypeScript types for all frames, and the checks of a server's frames, from the Rust types.
//! The test in this module compares the result with the committed TypeScript file; with `CHAT_BLESS=1` it writes the file instead.

mod checks;
mod requests;

use std::any::TypeId;
use std::collections::{BTreeMap, HashSet};
use std::path::Path;

use ts_rs::{Config, TS, TypeVisitor};

pub(crate) use self::requests::RequestRows;
use crate::{ClientFrame, Re, ServerFrame};

const PATH: &str = "web/src/protocol/generated.ts";

/// The TypeScript declarations, sorted by name, so that the file does not depend on the order in which `ts-rs` visits
/// the types.
struct Declarations<'a> {
    config: &'a Config,
    seen: HashSet<TypeId>,
    by_name: BTreeMap<String, String>,
    /// The right sides of the declarations, by name.
    definitions: BTreeMap<String, String>,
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

fn generated() -> String {
    let config = Config::new().with_large_int("number");
    let mut all = Declarations {
        config: &config,
        seen: HashSet::new(),
        by_name: BTreeMap::new(),
        definitions: BTreeMap::new(),
    };
    all.visit::<ServerFrame>();
    all.visit::<Re>();
    let mut requests = RequestRows::new(all);
    ClientFrame::describe(&mut requests);
    let request_types = requests.request_types();
    let answer_types = requests.answer_types();
    let all = requests.all;
    let head = "// Made from src/protocol by `CHAT_BLESS=1 cargo test -p chat-protocol typescript`. Not to be edited.\n";
    let body: Vec<String> = all.by_name.into_values().collect();
    let imports = "import * as check from \"./checks\";\n";
    let checks = checks::generate(&all.definitions);
    format!(
        "{head}\n{imports}\n{}\n{request_types}\n{answer_types}\n{checks}",
        body.join("\n")
    )
}

#[test]
fn the_generated_typescript_types_are_up_to_date() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../..")
        .join(PATH);
    let made = generated();
    if std::env::var_os("CHAT_BLESS").is_some() {
        std::fs::write(&path, &made).unwrap();
    }
    let committed = std::fs::read_to_string(&path).unwrap_or_default();
    assert!(
        committed == made,
        "{PATH} is out of date: CHAT_BLESS=1 cargo test -p chat-protocol typescript"
    );
}
