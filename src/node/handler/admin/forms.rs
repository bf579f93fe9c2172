//! Lets a form change only what its user has changed. Clients know nothing of this.
//!
//! Each form with fields carries a description of itself among its hidden values, which clients send back with the others.
//! The node compares three values of each field: the one that the form showed, the sent one, and the present one.
//!
//! | the sent value | the action gets |
//! |---|---|
//! | is left out, or is the shown one | the present value, so that somebody else's change stays |
//! | is another, and so is the present one | nothing, because the change is rejected |
//! | is empty | the field's choice for "none", such as `off` |
//! | is any other | the sent value |

use chat_protocol::Refusal;
use chat_protocol::admin::{Action, Form, FormField, FormValue, FormValues, ListName};
use serde::{Deserialize, Serialize};

use super::invalid;

/// The key of the description among a form's values. No action has such a field.
const KEY: &str = "form";

/// An emptied field takes the one of these that is among its choices.
const NONE_CHOICES: [&str; 3] = ["off", "never", "forever"];

/// A form as the node has sent it.
#[derive(Serialize, Deserialize)]
pub(crate) struct ShownForm {
    label: String,
    /// The list and the id of the row whose state the form shows. A form that adds something has none.
    pub row: Option<(ListName, String)>,
    fields: Vec<ShownField>,
}

#[derive(Serialize, Deserialize)]
struct ShownField {
    key: String,
    label: String,
    value: Option<FormValue>,
}

/// Adds the description to each form that has fields. `row` is the row to which the forms belong.
pub(crate) fn describe_forms(forms: &mut [Form], row: Option<(ListName, String)>) {
    for form in forms.iter_mut().filter(|form| !form.fields.is_empty()) {
        // A cover is added to its shift, and the values in its form are only proposals, such as the present time.
        let adds = matches!(form.change.parse(), Ok(Action::Cover { .. }));
        let shown = ShownForm::new(form, row.clone().filter(|_| !adds));
        shown.put_into(&mut form.change);
    }
}

impl ShownForm {
    fn new(form: &Form, row: Option<(ListName, String)>) -> ShownForm {
        let fields = form.fields.iter().map(|field| ShownField {
            key: field.key.clone(),
            label: field.label.clone(),
            value: form.change.0.get(&field.key).cloned(),
        });
        ShownForm {
            label: form.label.clone(),
            row,
            fields: fields.collect(),
        }
    }

    /// Removes the description from a change. Returns `None` if the change comes from a command, and not from a form.
    pub(crate) fn take_from(values: &mut FormValues) -> Result<Option<ShownForm>, Refusal> {
        let shown = match values.0.remove(KEY) {
            None => return Ok(None),
            Some(FormValue::Text(json)) => serde_json::from_str(&json).ok(),
            Some(_) => None,
        };
        let wrong = || Refusal::field(KEY, "is not the one that the node has sent");
        shown.map(Some).ok_or_else(wrong)
    }

    pub(super) fn put_into(&self, values: &mut FormValues) {
        let json = serde_json::to_string(self).expect("plain data always becomes JSON");
        values.0.insert(KEY.to_owned(), FormValue::Text(json));
    }

    pub(super) fn label_of(&self, key: &str) -> Option<&str> {
        let field = self.fields.iter().find(|field| field.key == key)?;
        Some(&field.label)
    }

    /// Lets an error about a field of the protocol name the form's field instead.
    pub(crate) fn relabel(&self, refusal: Refusal) -> Refusal {
        let label =
            split_field_error(&refusal.message).and_then(|(key, _)| match &self.fields[..] {
                [only] => Some(only.label.as_str()),
                _ => self.label_of(key),
            });
        match label {
            Some(label) => with_label(label, refusal),
            None => refusal,
        }
    }

    /// Turns the sent values into those for the action. `offered` are the forms that the row has now. From then on, this
    /// describes the present form, so that a question's values are merged again when the user confirms it.
    pub(crate) fn merge(
        &mut self,
        values: &mut FormValues,
        offered: &[Form],
    ) -> Result<(), Refusal> {
        let Some(present) = offered.iter().find(|form| form.label == self.label) else {
            return Err(invalid(format!(
                "\"{}\" no longer applies, because of a change since you opened this form. Nothing was saved",
                self.label
            )));
        };
        let mut emptied = None;
        for field in &present.fields {
            let shown = self.fields.iter().find(|shown| shown.key == field.key);
            let shown = shown.and_then(|shown| shown.value.as_ref());
            let Some(now) = present.change.0.get(&field.key) else {
                continue;
            };
            let value = match values.0.remove(&field.key) {
                Some(sent) if shown.is_none_or(|shown| text_of(shown) != text_of(&sent)) => {
                    let value = edited_value(field, sent);
                    if text_of(&value).is_empty() {
                        emptied.get_or_insert(field);
                    }
                    let is_outdated = shown.is_some_and(|shown| shown != now);
                    if is_outdated && text_of(&value) != text_of(now) {
                        return Err(outdated(field, now));
                    }
                    value
                }
                _ => now.clone(),
            };
            values.0.insert(field.key.clone(), value);
        }
        if let Some(field) = emptied
            && values
                .parse()
                .is_ok_and(|action| keeps_empty_values(&action))
        {
            return Err(invalid(format!("{}: this cannot be empty", field.label)));
        }
        *self = ShownForm::new(present, self.row.take());
        Ok(())
    }
}

/// Begins the error with the label of a field.
pub(super) fn with_label(label: &str, refusal: Refusal) -> Refusal {
    let message = match split_field_error(&refusal.message) {
        Some((_, problem)) => format!("{label}: {problem}"),
        None => format!("{label}: {}", refusal.message),
    };
    Refusal { message, ..refusal }
}

/// Returns the key and the problem from a message of [`Refusal::field`].
fn split_field_error(message: &str) -> Option<(&str, &str)> {
    message.strip_prefix("field \"")?.split_once("\": ")
}

fn edited_value(field: &FormField, sent: FormValue) -> FormValue {
    let mut choices = field.choices.iter();
    let none = choices.find(|choice| NONE_CHOICES.contains(&choice.as_str()));
    match (none, &sent) {
        (Some(none), FormValue::Text(text)) if text.trim().is_empty() => {
            FormValue::Text(none.clone())
        }
        _ => sent,
    }
}

/// The command line sends an empty value for an option that is left out, so these actions take it for "unchanged".
fn keeps_empty_values(action: &Action) -> bool {
    match action {
        Action::RotateGroup { .. } | Action::SetExternal { .. } => true,
        Action::ExpectHeartbeat { every, .. } => every.trim() != "off",
        _ => false,
    }
}

fn outdated(field: &FormField, now: &FormValue) -> Refusal {
    let change = match text_of(now).as_str() {
        "" => "emptied this".to_owned(),
        text => format!("changed this to \"{text}\""),
    };
    invalid(format!(
        "{}: somebody has {change} since you opened the form. Nothing was saved",
        field.label
    ))
}

fn text_of(value: &FormValue) -> String {
    match value {
        FormValue::Flag(on) => on.to_string(),
        FormValue::Text(text) => text.trim().to_owned(),
        FormValue::Names(names) => names.join(", "),
    }
}
