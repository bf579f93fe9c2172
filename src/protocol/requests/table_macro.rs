//! The macro that turns the table of requests into types and functions.

/// Defines `RIGHTS`, `ClientFrame::rule`, and `ExtensionRequest` with `decode` and `rule`.
macro_rules! requests {
    (
        released {$(
            $old_name:literal $pattern:pat => $old_right:ident, $old_rate:ident, $old_room:expr, $old_relay:expr;
        )*}
        extensions {$(
            $(#[$doc:meta])*
            $name:literal $variant:ident { $($field:ident: $type:ty),* } => $right:ident, $rate:ident, $room:expr, $relay:expr;
        )*}
    ) => {
        /// The name and the right of every request.
        pub const RIGHTS: &[(&str, Right)] = &[
            $(($old_name, Right::$old_right),)*
            $(($name, Right::$right),)*
        ];

        /// Methods of [`ClientFrame`] that are not in the public API.
        pub trait ClientFrameExt {
            fn rule(&self) -> Rule<'_>;
        }

        impl ClientFrameExt for ClientFrame {
            #[inline]
            fn rule(&self) -> Rule<'_> {
                match self {$(
                    $pattern => Rule {
                        right: Right::$old_right,
                        rate: Rate::$old_rate,
                        room: $old_room,
                        relay: $old_relay,
                    },
                )*}
            }
        }

        /// A request that came after version 0.2.0. An older node answers it with `unknown_type`.
        #[derive(Clone, Debug, PartialEq, serde::Serialize)]
        #[serde(tag = "type")]
        #[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
        pub enum ExtensionRequest {$(
            $(#[$doc])*
            #[serde(rename = $name)]
            $variant {$(
                #[serde(skip_serializing_if = "Field::is_absent")]
                $field: $type,
            )*},
        )*}

        impl ExtensionRequest {
            /// Returns `None` if the type is not that of an extension.
            pub(super) fn decode(fields: &Fields<'_>) -> Result<Option<ExtensionRequest>, Refusal> {
                Ok(match fields.get::<String>("type")?.as_str() {
                    $($name => Some(ExtensionRequest::$variant { $($field: fields.get(stringify!($field))?),* }),)*
                    _ => None,
                })
            }

            #[allow(unused_variables, reason = "a row uses only some of its fields")]
            pub fn rule(&self) -> Rule<'_> {
                match self {$(
                    ExtensionRequest::$variant { $($field),* } => Rule {
                        right: Right::$right,
                        rate: Rate::$rate,
                        room: $room,
                        relay: $relay,
                    },
                )*}
            }
        }
    };
}
