//! Generates the web app's check of each frame that a server sends, from the TypeScript types that `ts-rs` has written.
//! The checks are made of the functions in `web/src/protocol/checks.ts`.

use std::collections::BTreeMap;
use std::iter::Peekable;
use std::vec::IntoIter;

/// Fields that the web app does not use, and so accepts with any value: the figures differ between versions.
const UNCHECKED: &[&str] = &["figures"];

/// A TypeScript type, as far as the frames need it.
#[derive(Clone, Debug)]
enum Type {
    Named(String),
    Literal(String),
    Array(Box<Type>),
    Record(Box<Type>),
    Object(Vec<Property>),
    Union(Vec<Type>),
}

#[derive(Clone, Debug)]
struct Property {
    name: String,
    is_optional: bool,
    of: Type,
}

/// Returns the constant `FRAME_CHECKS` and the constants that it needs. `definitions` has each type by its name.
pub(super) fn generate(definitions: &BTreeMap<String, String>) -> String {
    let mut generator = Generator {
        definitions,
        constants: Vec::new(),
    };
    let re = Property {
        name: "re".to_owned(),
        is_optional: true,
        of: Type::Named("Re".to_owned()),
    };
    let mut rows = String::new();
    for mut properties in generator.variants(&Type::Named("ServerFrame".to_owned())) {
        let Type::Literal(name) = properties.remove(0).of else {
            panic!("a frame does not begin with its type");
        };
        properties.push(re.clone());
        rows += &format!(
            "  {name}: {},\n",
            generator.check(&Type::Object(properties))
        );
    }
    let constants = generator.constants.iter();
    let constants: String = constants
        .map(|(name, check)| format!("const {name} = {check};\n"))
        .collect();
    format!(
        "{constants}\n/** The check of each frame from a node, by its type. */\nexport const FRAME_CHECKS = {{\n{rows}}};\n"
    )
}

struct Generator<'a> {
    definitions: &'a BTreeMap<String, String>,
    /// The name and the check of each named type that is no plain value. A check uses only earlier ones.
    constants: Vec<(String, String)>,
}

impl Generator<'_> {
    fn definition(&self, name: &str) -> Type {
        let mut tokens = tokens(&self.definitions[name]).into_iter().peekable();
        self.read_union(&mut tokens)
    }

    /// Returns the properties of each object that a union allows.
    fn variants(&self, of: &Type) -> Vec<Vec<Property>> {
        match of {
            Type::Named(name) => self.variants(&self.definition(name)),
            Type::Union(all) => all.iter().flat_map(|one| self.variants(one)).collect(),
            Type::Object(properties) => vec![properties.clone()],
            _ => panic!("{of:?} is no object"),
        }
    }

    fn check(&mut self, of: &Type) -> String {
        match of {
            // A newer server may send a word that the web app does not know, such as another error code.
            Type::Literal(_) => "check.text".to_owned(),
            Type::Named(name) => self.named_check(name),
            Type::Array(item) => format!("check.arrayOf({})", self.check(item)),
            Type::Record(value) => format!("check.recordOf({})", self.check(value)),
            Type::Object(properties) => {
                let checks: Vec<String> = properties
                    .iter()
                    .map(|one| self.property_check(one))
                    .collect();
                format!("check.objectOf({{ {} }})", checks.join(", "))
            }
            Type::Union(all) => {
                let mut checks: Vec<String> = all.iter().map(|one| self.check(one)).collect();
                checks.dedup();
                match &checks[..] {
                    [only] => only.clone(),
                    _ => format!("check.oneOf({})", checks.join(", ")),
                }
            }
        }
    }

    fn property_check(&mut self, property: &Property) -> String {
        let name = &property.name;
        if UNCHECKED.contains(&name.as_str()) {
            format!("{name}: check.anything")
        } else if property.is_optional {
            format!("{name}: check.optional({})", self.check(&property.of))
        } else {
            format!("{name}: {}", self.check(&property.of))
        }
    }

    fn named_check(&mut self, name: &str) -> String {
        match name {
            "string" => return "check.text".to_owned(),
            "number" | "boolean" => return format!("check.{name}"),
            "null" => return "check.isNull".to_owned(),
            _ => {}
        }
        let constant = format!("is{name}");
        if self.constants.iter().all(|(known, _)| *known != constant) {
            let check = self.check(&self.definition(name));
            if !check.contains('(') {
                return check;
            }
            self.constants.push((constant.clone(), check));
        }
        constant
    }

    fn read_union(&self, tokens: &mut Tokens) -> Type {
        let mut all = vec![self.read_intersection(tokens)];
        while skip(tokens, "|") {
            all.push(self.read_intersection(tokens));
        }
        match all.len() {
            1 => all.remove(0),
            _ => Type::Union(all),
        }
    }

    /// Reads `A & B`, which is one object with the properties of both.
    fn read_intersection(&self, tokens: &mut Tokens) -> Type {
        let mut all = self.read_type(tokens);
        while skip(tokens, "&") {
            let parts = [&all, &self.read_type(tokens)].map(|part| self.variants(part));
            assert!(parts.iter().all(|part| part.len() == 1), "{parts:?}");
            all = Type::Object(parts.concat().concat());
        }
        all
    }

    fn read_type(&self, tokens: &mut Tokens) -> Type {
        let first = tokens.next().unwrap();
        let mut read_between = |opening: &str, closing: &str| {
            expect(tokens, opening);
            let inner = self.read_union(tokens);
            expect(tokens, closing);
            Box::new(inner)
        };
        match first.as_str() {
            "Array" => Type::Array(read_between("<", ">")),
            "Record" => Type::Record(read_between("< string ,", ">")),
            "{[" => Type::Record(read_between("key in string ] :", "}")),
            "{" => Type::Object(self.read_properties(tokens)),
            word if word.starts_with('"') => Type::Literal(word.replace('"', "")),
            _ => Type::Named(first),
        }
    }

    fn read_properties(&self, tokens: &mut Tokens) -> Vec<Property> {
        let mut properties = Vec::new();
        while !skip(tokens, "}") {
            let name = tokens.next().unwrap().replace('"', "");
            let is_optional = skip(tokens, "?");
            expect(tokens, ":");
            let of = self.read_union(tokens);
            properties.push(Property {
                name,
                is_optional,
                of,
            });
            skip(tokens, ",");
        }
        properties
    }
}

type Tokens = Peekable<IntoIter<String>>;

/// Splits a definition into words and signs, without its comments. The opening of a mapped type is one token, `{[`.
fn tokens(definition: &str) -> Vec<String> {
    let code = super::without_comments(definition);
    let spaced = code.chars().map(|c| {
        if c.is_alphanumeric() || "_\" ".contains(c) {
            c.to_string()
        } else {
            format!(" {c} ")
        }
    });
    let spaced = spaced.collect::<String>().replace("{   [", "{[");
    spaced.split_whitespace().map(String::from).collect()
}

fn skip(tokens: &mut Tokens, token: &str) -> bool {
    tokens.next_if(|next| next == token).is_some()
}

fn expect(tokens: &mut Tokens, expected: &str) {
    for token in expected.split(' ') {
        assert_eq!(
            tokens.next().as_deref(),
            Some(token),
            "in a TypeScript type"
        );
    }
}
