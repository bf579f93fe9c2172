//! Joins rustdoc's descriptions of the workspace's crates, so that they read as that of one library.
//!
//! rustdoc numbers the items of each crate anew, and gives only the path and the kind of an item from another crate.

use std::collections::HashMap;

use serde_json::{Map, Value, json};

use crate::paths::{id, kind, list};

/// Returns the description of the first crate, with the items of all others.
pub fn join(mut crates: Vec<Value>) -> Value {
    let mut definitions = HashMap::new();
    for (number, json) in crates.iter().enumerate() {
        for (own, summary) in summaries(json).filter(|(_, summary)| summary["crate_id"] == 0) {
            definitions.insert(definition(summary), unique_id(number, own));
        }
    }
    let mut index = Map::new();
    let mut paths = Map::new();
    for (number, json) in crates.iter_mut().enumerate() {
        let imported: HashMap<u64, u64> = summaries(json)
            .filter(|(_, summary)| summary["crate_id"] != 0)
            .filter_map(|(own, summary)| Some((own, *definitions.get(&definition(summary))?)))
            .collect();
        let joined_id = |own| *imported.get(&own).unwrap_or(&unique_id(number, own));
        for (own, summary) in summaries(json) {
            paths.insert(joined_id(own).to_string(), summary.clone());
        }
        for (_, item) in json["index"].as_object_mut().into_iter().flatten() {
            renumber(&mut item["inner"], &joined_id);
            index.insert(unique_id(number, id(&item["id"])).to_string(), item.take());
        }
    }
    attach_implementations(&mut index);
    let mut joined = json!({ "root": crates[0]["root"] });
    joined["index"] = index.into();
    joined["paths"] = paths.into();
    joined
}

/// Returns the id and the summary of each item that a crate defines or names.
fn summaries(json: &Value) -> impl Iterator<Item = (u64, &Value)> {
    let paths = json["paths"].as_object().into_iter().flatten();
    paths.map(|(own, summary)| (own.parse().expect("an id is a number"), summary))
}

/// Returns a key for the item that is the same in every crate.
fn definition(summary: &Value) -> String {
    format!("{} {}", summary["kind"], summary["path"])
}

fn unique_id(crate_number: usize, own: u64) -> u64 {
    (crate_number as u64) << 32 | own
}

/// Replaces the ids in an item's content, which has no other numbers.
fn renumber(value: &mut Value, joined_id: &impl Fn(u64) -> u64) {
    match value {
        Value::Number(_) => *value = joined_id(id(value)).into(),
        Value::Array(parts) => parts.iter_mut().for_each(|part| renumber(part, joined_id)),
        Value::Object(parts) => parts
            .values_mut()
            .for_each(|part| renumber(part, joined_id)),
        Value::Null | Value::Bool(_) | Value::String(_) => {}
    }
}

/// Lists each `impl Trait<A> for B` with both `A` and `B`, as rustdoc does only within one crate.
fn attach_implementations(index: &mut Map<String, Value>) {
    let mut found = Vec::new();
    for (key, item) in index.iter() {
        let block = &item["inner"]["impl"];
        let arguments = list(&block["trait"]["args"]["angle_bracketed"]["args"]).iter();
        for of in arguments
            .map(|argument| &argument["type"])
            .chain([&block["for"]])
        {
            let of = of.pointer("/borrowed_ref/type").unwrap_or(of);
            if let ("resolved_path", path) = kind(of) {
                let implementation: Value = key.parse().expect("an id is a number");
                found.push((path["id"].to_string(), implementation));
            }
        }
    }
    for (owner, implementation) in found {
        let inner = index
            .get_mut(&owner)
            .and_then(|item| item["inner"].as_object_mut());
        let listed = inner.and_then(|inner| inner.values_mut().next()?.get_mut("impls"));
        if let Some(Value::Array(listed)) = listed
            && !listed.contains(&implementation)
        {
            listed.push(implementation);
        }
    }
}
