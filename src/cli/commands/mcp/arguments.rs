//! Reads the arguments of all tools by one rule. Some clients and models fill every optional argument with an empty
//! value, and write a number as text or with a fraction of zero.

use serde_json::{Map, Value};

/// Above this, a floating-point number may be a rounded integer.
const EXACT_FLOAT_MAX: f64 = (1_u64 << 53) as f64;

/// Returns the arguments in the form of the tool's `schema`. Whatever does not fit stays, so that the agent gets an error.
pub(super) fn normalize(schema: &Value, given: &Value) -> Value {
    let mut arguments = match given {
        Value::Null => Map::new(),
        Value::Object(arguments) => arguments.clone(),
        other => return other.clone(),
    };
    let required = schema["required"].as_array();
    for (name, property) in schema["properties"].as_object().into_iter().flatten() {
        let Some(mut value) = arguments.remove(name) else {
            continue;
        };
        if property["type"] == "integer"
            && let Some(number) = integer(&value)
        {
            value = number.into();
        }
        let is_required = required.is_some_and(|names| names.iter().any(|other| other == name));
        if !value.is_null() && (is_required || !is_empty(&value)) {
            arguments.insert(name.clone(), value);
        }
    }
    Value::Object(arguments)
}

fn integer(value: &Value) -> Option<i64> {
    let number = match value {
        Value::Number(number) => number.clone(),
        Value::String(text) => text.trim().parse().ok()?,
        _ => return None,
    };
    let is_whole = |float: &f64| float.fract() == 0.0 && float.abs() < EXACT_FLOAT_MAX;
    let whole = number.as_f64().filter(is_whole);
    number.as_i64().or(whole.map(|float| float as i64))
}

fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Bool(is_set) => !is_set,
        Value::Number(number) => number.as_i64() == Some(0),
        Value::String(text) => text.trim().is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.is_empty(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::cli::commands::mcp::tools::all_tools;

    fn cursor(given: Value) -> Value {
        let schema = json!({"properties": {"cursor": {"type": "integer"}}});
        normalize(&schema, &json!({"cursor": given}))["cursor"].take()
    }

    #[test]
    fn every_optional_argument_of_every_tool_may_be_empty() {
        for tool in all_tools() {
            let schema = &tool["inputSchema"];
            let required = schema["required"].as_array().unwrap();
            let names = schema["properties"].as_object().unwrap().keys();
            for name in names.filter(|name| !required.contains(&json!(name))) {
                for empty in [Value::Null, json!(""), json!(0), json!(false), json!([])] {
                    let given = json!({name: empty});
                    assert_eq!(normalize(schema, &given), json!({}), "{given}");
                }
            }
        }
    }

    #[test]
    fn an_integer_may_be_text_or_have_a_fraction_of_zero() {
        let time = 1_763_813_040_000_001_i64;
        for given in [
            json!(time),
            json!(time as f64),
            json!(time.to_string()),
            json!(format!("{time}.0")),
        ] {
            assert_eq!(cursor(given.clone()), time, "{given}");
        }
        for zero in [json!("0"), json!(0.0)] {
            assert_eq!(cursor(zero), Value::Null);
        }
    }

    #[test]
    fn other_values_stay_as_they_are() {
        for given in [json!(1.5), json!("soon"), json!(1e300), json!(true)] {
            assert_eq!(cursor(given.clone()), given);
        }
    }
}
