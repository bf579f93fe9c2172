//! Collects the rows of the table of requests, and writes their TypeScript types.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use ts_rs::{Config, TS, TypeVisitor};

use super::{Declarations, without_comments};
use crate::ClientFrame;

pub(crate) struct RequestRows<'a> {
    /// Gets the types of the fields.
    pub(super) all: Declarations<'a>,
    rows: Vec<Row>,
}

struct Row {
    name: &'static str,
    /// The Rust names of the frames that answer the request.
    answers: &'static [&'static str],
    properties: String,
    /// Such as ` & Claim`.
    intersections: String,
}

/// A row as the reference of requests shows it.
pub(crate) struct RequestSignature {
    /// Such as `room: RoomRef, limit?: number`.
    pub fields: String,
    pub answers: Vec<String>,
}

/// Returns the signature of each row, and the declarations of the types that the signatures name.
pub(crate) fn request_signatures() -> (Vec<RequestSignature>, String) {
    let config = Config::new().with_large_int("number");
    let mut requests = RequestRows::new(Declarations::new(&config));
    ClientFrame::describe(&mut requests);

    let signatures = requests.rows.iter().map(|row| {
        let fields = row.intersections.replace(" & ", ", ...") + &row.properties;
        RequestSignature {
            fields: fields.trim_start_matches(", ").to_owned(),
            answers: row.answers.iter().copied().map(snake_case).collect(),
        }
    });
    let mut types = String::new();
    for (name, definition) in &requests.all.definitions {
        let definition = without_comments(definition).replace('\n', "");
        writeln!(types, "type {name} = {}", definition.replace(", }", " }")).unwrap();
    }
    (signatures.collect(), types)
}

impl<'a> RequestRows<'a> {
    pub(super) fn new(all: Declarations<'a>) -> Self {
        RequestRows {
            all,
            rows: Vec::new(),
        }
    }

    pub fn begin(&mut self, name: &'static str, answers: &'static [&'static str]) {
        self.rows.push(Row {
            name,
            answers,
            properties: String::new(),
            intersections: String::new(),
        });
    }

    pub fn field<T: TS + 'static>(&mut self, name: &str) {
        let of = self.declare::<T>();
        let property = match of.strip_suffix(" | null") {
            Some(present) => format!(", {name}?: {present}"),
            None => format!(", {name}: {of}"),
        };
        self.rows.last_mut().unwrap().properties += &property;
    }

    pub fn inline<T: TS + 'static>(&mut self) {
        let of = self.declare::<T>();
        self.rows.last_mut().unwrap().intersections += &format!(" & {of}");
    }

    fn declare<T: TS + 'static>(&mut self) -> String {
        self.all.visit::<T>();
        T::name(self.all.config)
    }

    pub(super) fn request_types(&self) -> String {
        let variant = |row: &Row| {
            format!(
                "\n  | {{ \"type\": {:?}{} }}{}",
                row.name, row.properties, row.intersections
            )
        };
        let variants: String = self.rows.iter().map(variant).collect();
        format!("/** A client's request. */\nexport type ClientFrame ={variants};\n")
    }

    pub(super) fn answer_types(&self) -> String {
        let mut frames: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
        for row in &self.rows {
            let answers = row
                .answers
                .iter()
                .map(|answer| format!("{:?}", snake_case(answer)));
            frames.entry(row.name).or_default().extend(answers);
        }
        let rows: String = frames
            .into_iter()
            .map(|(request, all)| format!("  {request}: {};\n", Vec::from_iter(all).join(" | ")))
            .collect();
        let comment = "/** For each type of request, the types of the frames that answer it, apart from `error`. */";
        format!("{comment}\nexport type AnswerTypes = {{\n{rows}}};\n")
    }
}

fn snake_case(name: &str) -> String {
    let words = name.chars().flat_map(|letter| {
        let gap = letter.is_uppercase().then_some('_');
        gap.into_iter().chain(letter.to_lowercase())
    });
    words.skip(1).collect()
}
