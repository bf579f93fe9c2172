//! Reads the transcripts in this folder, and compares a node's frames with them. `README.md` describes the format.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde_json::Value;

/// A request, and the frames that Alice receives after it.
pub struct Step {
    /// The file and the line of the request.
    pub place: String,
    pub user: String,
    pub request: String,
    pub frames: Vec<String>,
}

/// The values of the placeholders during one replay.
#[derive(Clone, Default)]
pub struct Bindings {
    ids: BTreeMap<String, String>,
    times: BTreeMap<String, Value>,
}

/// Returns the steps of each transcript.
pub fn read_all(repository: &Path) -> Vec<Vec<Step>> {
    let entries = fs::read_dir(repository.join("tests/cases/transcripts")).unwrap();
    let mut files = Vec::from_iter(entries.map(|entry| entry.unwrap().path()));
    files.retain(|file| file.extension().is_some_and(|it| it == "txt"));
    files.sort();
    assert!(!files.is_empty(), "there are no transcripts");
    files.iter().map(|file| read(file)).collect()
}

fn read(file: &Path) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::new();
    for (line, number) in fs::read_to_string(file).unwrap().lines().zip(1..) {
        let place = format!("{}:{number}", file.file_name().unwrap().display());
        if let Some(frame) = line.strip_prefix("< ") {
            let step = steps.last_mut().expect(&place);
            step.frames.push(frame.to_owned());
        } else if !line.is_empty() && !line.starts_with('#') {
            let (user, request) = line.split_once("> ").expect(&place);
            steps.push(Step {
                place,
                user: user.to_owned(),
                request: request.to_owned(),
                frames: Vec::new(),
            });
        }
    }
    steps
}

impl Bindings {
    /// Gives a value to `$alice`, `$bob` or `$origin`.
    pub fn bind(&mut self, name: &str, id: &str) {
        self.ids.insert(format!("${name}"), id.to_owned());
    }

    /// Parses a request or a frame, and replaces the placeholders that have a value.
    pub fn fill(&self, line: &str) -> Value {
        let mut line = line.to_owned();
        for (name, id) in &self.ids {
            line = line.replace(name, id);
        }
        for (name, time) in &self.times {
            line = line.replace(&format!("\"{name}\""), &time.to_string());
        }
        serde_json::from_str(&line).expect(&line)
    }

    /// Checks that Alice has received exactly the frames of the step, in any order.
    pub fn check(&mut self, step: &Step, received: &[Value]) -> Result<(), String> {
        let mut missing = Vec::from_iter(step.frames.iter().map(|line| self.fill(line)));
        let mut differences = Vec::new();
        for frame in received {
            let found = missing.iter().enumerate().find_map(|(at, expected)| {
                // A match that fails halfway must bind nothing.
                let mut bound = self.clone();
                bound.matches(expected, frame).then_some((at, bound))
            });
            if let Some((at, bound)) = found {
                missing.remove(at);
                *self = bound;
            } else {
                differences.push(format!("unexpected {frame}"));
            }
        }
        differences.extend(missing.iter().map(|frame| format!("missing    {frame}")));
        if differences.is_empty() {
            Ok(())
        } else {
            Err(format!("{}\n{}", step.place, differences.join("\n")))
        }
    }

    fn matches(&mut self, expected: &Value, actual: &Value) -> bool {
        match (expected, actual) {
            (Value::String(name), Value::String(_)) if name == "$string" => true,
            (Value::String(name), Value::Number(_)) if name == "$number" => true,
            (Value::String(name), Value::Number(_)) if name.starts_with("$t") => {
                self.times.entry(name.clone()).or_insert(actual.clone()) == actual
            }
            (Value::Array(expected), Value::Array(actual)) => {
                let mut pairs = expected.iter().zip(actual);
                expected.len() == actual.len() && pairs.all(|(one, other)| self.matches(one, other))
            }
            (Value::Object(expected), Value::Object(actual)) => {
                expected.len() == actual.len()
                    && expected.iter().all(|(key, value)| {
                        actual.get(key).is_some_and(|it| self.matches(value, it))
                    })
            }
            _ => expected == actual,
        }
    }
}
