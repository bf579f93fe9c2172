//! The forms in which a field of a request stands in its line.

use serde::Serialize;
use serde::ser::{Error, SerializeMap};

use super::fields::{Field, Fields};
use crate::accounts::{Access, NewTicket};
use crate::fact::Rank;
use crate::text::{device_name, parse_emoji, parse_reason, parse_topic};
#[cfg(test)]
use crate::typescript::RequestRows;
use crate::{Claim, ErrorCode, HistoryRange, Refusal};

pub(super) trait Form<T> {
    fn read(fields: &Fields<'_>, name: &str) -> Result<T, Refusal>;

    fn write<M: SerializeMap>(value: &T, name: &str, line: &mut M) -> Result<(), M::Error>;

    /// Adds the field to the web app's type of the request.
    #[cfg(test)]
    fn describe(name: &str, rows: &mut RequestRows<'_>)
    where
        T: ts_rs::TS + 'static,
    {
        rows.field::<T>(name);
    }
}

/// The field is read and written as its type says. This is the form of a field without `as`.
pub(super) struct AsField;

impl<T: Field> Form<T> for AsField {
    fn read(fields: &Fields<'_>, name: &str) -> Result<T, Refusal> {
        fields.get(name)
    }

    fn write<M: SerializeMap>(value: &T, name: &str, line: &mut M) -> Result<(), M::Error> {
        value.write(name, line)
    }
}

/// The field is left out if it is false or empty.
pub(super) struct OrDefault;

impl<T: Field + Default + PartialEq> Form<T> for OrDefault {
    fn read(fields: &Fields<'_>, name: &str) -> Result<T, Refusal> {
        fields.get(name).map(Option::unwrap_or_default)
    }

    fn write<M: SerializeMap>(value: &T, name: &str, line: &mut M) -> Result<(), M::Error> {
        if *value == T::default() {
            return Ok(());
        }
        value.write(name, line)
    }

    #[cfg(test)]
    fn describe(name: &str, rows: &mut RequestRows<'_>)
    where
        T: ts_rs::TS + 'static,
    {
        rows.field::<Option<T>>(name);
    }
}

/// Defines each `Form(Type as Wire): |value, name| check;`, which reads the field as a `Wire` and then checks it.
macro_rules! checked_forms {
    ($($(#[$doc:meta])* $form:ident($type:ty as $wire:ty): |$value:ident, $name:pat_param| $check:expr;)*) => {$(
        $(#[$doc])*
        pub(super) struct $form;

        impl Form<$type> for $form {
            fn read(fields: &Fields<'_>, name: &str) -> Result<$type, Refusal> {
                let $value: $wire = fields.get(name)?;
                let $name = name;
                $check
            }

            fn write<M: SerializeMap>(value: &$type, name: &str, line: &mut M) -> Result<(), M::Error> {
                value.write(name, line)
            }

            #[cfg(test)]
            fn describe(name: &str, rows: &mut RequestRows<'_>) {
                rows.field::<$wire>(name);
            }
        }
    )*};
}

checked_forms! {
    /// A missing field is true.
    OrTrue(bool as Option<bool>): |on, _| Ok(on.unwrap_or(true));
    Emoji(String as String): |emoji, _| parse_emoji(&emoji);
    TopicText(String as String): |topic, _| parse_topic(&topic);
    DeviceName(Option<String> as Option<String>): |device, _| Ok(device.as_deref().map(device_name));
    /// Nobody can be made a guest again.
    MemberRank(Rank as Rank): |rank, name| match rank {
        Rank::Guest => Err(Refusal::field(name, "is member at least")),
        rank => Ok(rank),
    };
}

/// The reason for a decision, which is left out if it is empty.
pub(super) struct Reason;

impl Form<String> for Reason {
    fn read(fields: &Fields<'_>, name: &str) -> Result<String, Refusal> {
        let reason: String = OrDefault::read(fields, name)?;
        parse_reason(&reason)
    }

    fn write<M: SerializeMap>(value: &String, name: &str, line: &mut M) -> Result<(), M::Error> {
        OrDefault::write(value, name, line)
    }

    #[cfg(test)]
    fn describe(name: &str, rows: &mut RequestRows<'_>) {
        rows.field::<Option<String>>(name);
    }
}

/// True stands for `"access":"closed"`, and false for a line without `access`.
pub(super) struct ClosedAccess;

impl Form<bool> for ClosedAccess {
    fn read(fields: &Fields<'_>, _: &str) -> Result<bool, Refusal> {
        match fields.get("access")? {
            Some(Access::Open) => {
                let message = "a private room cannot be made public: create a public room instead";
                Err(Refusal::new(ErrorCode::Forbidden, message))
            }
            access => Ok(access.is_some()),
        }
    }

    fn write<M: SerializeMap>(close: &bool, _: &str, line: &mut M) -> Result<(), M::Error> {
        close.then_some(Access::Closed).write("access", line)
    }

    #[cfg(test)]
    fn describe(_: &str, rows: &mut RequestRows<'_>) {
        rows.field::<Option<Access>>("access");
    }
}

/// The value is an enum, whose own fields stand in the line.
pub(super) struct Inline;

trait InlineFields: Sized + Serialize {
    fn read(fields: &Fields<'_>) -> Result<Self, Refusal>;
}

impl<T: InlineFields> Form<T> for Inline {
    fn read(fields: &Fields<'_>, _: &str) -> Result<T, Refusal> {
        T::read(fields)
    }

    /// A variant without fields is no JSON object, and writes nothing.
    fn write<M: SerializeMap>(value: &T, _: &str, line: &mut M) -> Result<(), M::Error> {
        let value = serde_json::to_value(value).map_err(M::Error::custom)?;
        let mut fields = value.as_object().into_iter().flatten();
        fields.try_for_each(|(name, value)| line.serialize_entry(name, value))
    }

    #[cfg(test)]
    fn describe(_: &str, rows: &mut RequestRows<'_>)
    where
        T: ts_rs::TS + 'static,
    {
        rows.inline::<T>();
    }
}

impl InlineFields for Claim {
    fn read(fields: &Fields<'_>) -> Result<Claim, Refusal> {
        let name = fields.get("name")?;
        if let Some(ticket) = fields.get("ticket")? {
            let password = fields.get("password")?;
            return Ok(Claim::Ticket {
                ticket,
                name,
                password,
            });
        }
        match (fields.get("token")?, name) {
            (Some(token), name) => Ok(Claim::Token { token, name }),
            (None, Some(name)) => Ok(Claim::Name {
                name,
                password: fields.get("password")?,
            }),
            (None, None) => Err(Refusal::field(
                "name",
                "is missing: say who you are by name or token",
            )),
        }
    }
}

impl InlineFields for HistoryRange {
    fn read(fields: &Fields<'_>) -> Result<HistoryRange, Refusal> {
        let said = [
            fields.get::<Option<_>>("before")?.map(HistoryRange::Before),
            fields.get::<Option<_>>("after")?.map(HistoryRange::After),
            fields.get::<Option<_>>("since")?.map(HistoryRange::Since),
            fields.get::<Option<_>>("id")?.map(HistoryRange::UpTo),
        ];
        let mut said = said.into_iter().flatten();
        let range = said.next().unwrap_or(HistoryRange::Newest);
        match said.next() {
            None => Ok(range),
            Some(_) => Err(Refusal::field(
                "before",
                "stands alone: say one of \"before\", \"after\", \"since\", \"id\"",
            )),
        }
    }
}

impl InlineFields for NewTicket {
    fn read(fields: &Fields<'_>) -> Result<NewTicket, Refusal> {
        Ok(match fields.get::<String>("for")?.as_str() {
            "device" => NewTicket::Device,
            "invite" => NewTicket::Invite {
                rooms: OrDefault::read(fields, "rooms")?,
                days: fields.get("days")?,
                uses: fields.get("uses")?,
            },
            "password" => NewTicket::Password {
                user: fields.get("user")?,
            },
            _ => {
                return Err(Refusal::field(
                    "for",
                    "is \"device\", \"invite\" or \"password\"",
                ));
            }
        })
    }
}
