//! Reads the fields of a request, with errors that name the field, and writes them.

use std::borrow::Cow;
use std::fmt;

use serde::de::{MapAccess, Visitor};
use serde::ser::SerializeMap;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::value::RawValue;

use super::{
    AlertKey, AppDelivery, FactorAction, Firing, Hidden, InvitationAction, Replacement, RoomCounts,
    RoomReceipts, TrialStep, TurnState,
};
use crate::accounts::{Access, SessionToken, TicketCode, UserRef};
use crate::admin::{ClientZone, FormValues, ListName};
use crate::fact::Rank;
use crate::notify::{NotifyLevel, TargetKind, TargetText};
use crate::password::Password;
use crate::{MessageId, Nonce, Refusal, RoomName, RoomRef, Text, Ts, UserName, VersionVector};

/// The latest time that a client can send: the greatest integer that every JSON parser represents
/// exactly. Later times become this value, because a client may send any large number to mean "no limit".
const TS_MAX: Ts = Ts((1 << 53) - 1);

/// Few requests have more fields, so the list of them is allocated once.
const USUAL_FIELDS: usize = 8;

/// The fields of a line, with their values still unparsed. They borrow from the line, which is scanned once.
pub(crate) struct Fields<'a>(Vec<(Word<'a>, Option<&'a RawValue>)>);

/// A string that is copied only if it has an escape.
#[derive(Deserialize)]
struct Word<'a>(#[serde(borrow)] Cow<'a, str>);

impl<'a> Fields<'a> {
    /// Returns the value of the field `type`.
    pub fn request_type(&self) -> Result<Cow<'a, str>, Refusal> {
        required("type", self.raw("type")?).map(|Word(name)| name)
    }

    /// Returns `None` if the field is missing or `null`. Two values for one field are an error, because a proxy and the
    /// node could otherwise take different ones.
    pub fn raw(&self, name: &str) -> Result<Option<&'a RawValue>, Refusal> {
        let mut found = self.0.iter().filter(|(key, _)| key.0 == name);
        match (found.next(), found.next()) {
            (_, Some(_)) => Err(Refusal::field(name, "is given twice")),
            (first, None) => Ok(first.and_then(|(_, value)| *value)),
        }
    }

    pub fn get<T: Field>(&self, name: &str) -> Result<T, Refusal> {
        T::parse(name, self.raw(name)?)
    }

    /// A field that is given twice counts as present, so that reading it reports the error.
    pub(super) fn has(&self, name: &str) -> bool {
        !matches!(self.raw(name), Ok(None))
    }

    /// Any value but `false` counts, so that reading it reports a wrong one.
    pub(super) fn is_true(&self, name: &str) -> bool {
        self.has(name) && self.get(name) != Ok(false)
    }
}

impl<'de> Deserialize<'de> for Fields<'de> {
    fn deserialize<D: Deserializer<'de>>(line: D) -> Result<Self, D::Error> {
        struct Collector;

        impl<'de> Visitor<'de> for Collector {
            type Value = Fields<'de>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a JSON object")
            }

            fn visit_map<M: MapAccess<'de>>(self, mut map: M) -> Result<Fields<'de>, M::Error> {
                let mut fields = Vec::with_capacity(USUAL_FIELDS);
                while let Some(field) = map.next_entry()? {
                    fields.push(field);
                }
                Ok(Fields(fields))
            }
        }

        line.deserialize_map(Collector)
    }
}

/// A type that a field of a request can have.
pub(crate) trait Field: Sized + Serialize {
    /// Parses and checks the value, which is `None` if the field is missing or `null`.
    fn parse(name: &str, value: Option<&RawValue>) -> Result<Self, Refusal>;

    fn write<M: SerializeMap>(&self, name: &str, line: &mut M) -> Result<(), M::Error> {
        line.serialize_entry(name, self)
    }
}

impl<T: Field> Field for Option<T> {
    fn parse(name: &str, value: Option<&RawValue>) -> Result<Self, Refusal> {
        value.map(|_| T::parse(name, value)).transpose()
    }

    fn write<M: SerializeMap>(&self, name: &str, line: &mut M) -> Result<(), M::Error> {
        self.as_ref()
            .map_or(Ok(()), |value| value.write(name, line))
    }
}

impl<T: Field> Field for Vec<T> {
    fn parse(name: &str, value: Option<&RawValue>) -> Result<Self, Refusal> {
        let items: Vec<&RawValue> = required(name, value)?;
        let items = items.into_iter();
        items.map(|item| T::parse(name, Some(item))).collect()
    }
}

impl Field for UserName {
    fn parse(name: &str, value: Option<&RawValue>) -> Result<Self, Refusal> {
        UserName::parse(&required::<String>(name, value)?)
    }

    /// Writes the name as users do. `UserName` itself serializes to the form that nodes store and exchange.
    fn write<M: SerializeMap>(&self, name: &str, line: &mut M) -> Result<(), M::Error> {
        line.serialize_entry(name, &self.to_string())
    }
}

/// Implements [`Field`] for each `Type: |name, value| parser`.
macro_rules! fields {
    ($($type:ty: |$name:ident, $value:ident| $parse:expr;)*) => {$(
        impl Field for $type {
            fn parse($name: &str, $value: Option<&RawValue>) -> Result<Self, Refusal> {
                $parse
            }
        }
    )*};
}

fields! {
    bool: |name, value| required(name, value);
    u32: |name, value| required(name, value);
    u64: |name, value| required(name, value);
    usize: |name, value| required::<u32>(name, value).map(|number| number as usize);
    Access: |name, value| required(name, value);
    Rank: |name, value| required(name, value);
    String: |name, value| required(name, value);
    ClientZone: |name, value| required(name, value);
    FormValues: |name, value| required(name, value);
    ListName: |name, value| required(name, value);
    InvitationAction: |name, value| required(name, value);
    TrialStep: |name, value| required(name, value);
    FactorAction: |name, value| required(name, value);
    AppDelivery: |name, value| required(name, value);
    AlertKey: |name, value| required(name, value);
    Replacement: |name, value| required(name, value);
    Firing: |name, value| required(name, value);
    TurnState: |name, value| required(name, value);
    Nonce: |name, value| Nonce::parse(&required::<String>(name, value)?);
    Hidden: |name, value| required(name, value);
    NotifyLevel: |name, value| required(name, value);
    RoomCounts: |name, value| required(name, value);
    RoomReceipts: |name, value| required(name, value);
    TargetKind: |name, value| required(name, value);
    TargetText: |name, value| required(name, value);
    VersionVector: |name, value| required::<VersionVector>(name, value)?.check();
    Ts: |name, value| time(name, required(name, value)?);
    MessageId: |name, value| MessageId::parse(&required::<String>(name, value)?);
    RoomRef: |name, value| RoomRef::parse(&required::<String>(name, value)?);
    UserRef: |name, value| UserRef::parse(&required::<String>(name, value)?);
    RoomName: |name, value| RoomName::parse(&required::<String>(name, value)?);
    Text: |name, value| Text::parse(&required::<String>(name, value)?);
    Password: |name, value| Password::parse(&required::<String>(name, value)?);
    TicketCode: |name, value| TicketCode::parse(&required::<String>(name, value)?);
    SessionToken: |name, value| required(name, value);
}

fn time(name: &str, microseconds: i64) -> Result<Ts, Refusal> {
    if microseconds < 0 {
        return Err(Refusal::field(
            name,
            "is not a time in microseconds since 1970",
        ));
    }
    Ok(Ts(microseconds).min(TS_MAX))
}

fn required<'a, T: Deserialize<'a>>(name: &str, value: Option<&'a RawValue>) -> Result<T, Refusal> {
    let value = value.ok_or_else(|| Refusal::field(name, "is missing"))?;
    serde_json::from_str(value.get()).map_err(|error| wrong_value(name, &error))
}

fn wrong_value(name: &str, error: &serde_json::Error) -> Refusal {
    // serde ends its messages with a position ("… at line 1 column 7"). That position would mislead, because it counts
    // from the start of the field, not of the line.
    let said = error.to_string();
    let wrong = said
        .rsplit_once(" at line ")
        .map_or(said.as_str(), |(wrong, _)| wrong);
    Refusal::field(name, crate::decode::shortened(wrong))
}
