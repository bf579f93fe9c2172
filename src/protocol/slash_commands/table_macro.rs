//! The macros that turn the table of slash commands into an enum for each client.

/// Gives each client the rows that name it.
macro_rules! slash_commands {
    ($(
        $section:literal {$(
            $variant:ident $names:tt $arguments:literal, $words_max:expr, $help:literal
                => $(terminal $terminal:tt)? $(web $web:tt)? $(telnet $telnet:tt)? $(irc $irc:tt)?;
        )*}
    )*) => {
        client_commands! {
            /// A slash command of the terminal client.
            TerminalCommand: $($($($variant $section $names $arguments, $words_max, $help $terminal)?)*)*
        }
        client_commands! {
            /// A slash command of the web app.
            WebCommand: $($($($variant $section $names $arguments, $words_max, $help $web)?)*)*
        }
        client_commands! {
            /// A slash command over telnet.
            TelnetCommand: $($($($variant $section $names $arguments, $words_max, $help $telnet)?)*)*
        }
        client_commands! {
            /// A command that IRC users send to `*chat`, without a slash.
            IrcCommand: $($($($variant $section $names $arguments, $words_max, $help $irc)?)*)*
        }
    };
}

/// Defines the enum of one client's commands, and their rows with the client's own columns.
macro_rules! client_commands {
    (
        $(#[doc = $doc:literal])*
        $enum:ident: $(
            $variant:ident $section:literal $names:tt $arguments:literal, $words_max:expr, $help:literal
            { $($column:ident: $value:expr),* }
        )*
    ) => {
        $(#[doc = $doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum $enum { $($variant,)* }

        impl $enum {
            /// All commands, in the order of the table.
            pub const ALL: &[$enum] = &[$($enum::$variant,)*];

            /// Their rows, in the same order.
            pub const ROWS: &[SlashCommand] = &[$(
                SlashCommand {
                    $($column: $value,)*
                    ..SlashCommand {
                        names: &$names,
                        arguments: $arguments,
                        words_max: $words_max,
                        help: $help,
                        section: $section,
                        has_line_in_help: true,
                    }
                },
            )*];

            /// Finds a command by any of its names, without the slash and ignoring case.
            pub fn find(typed: &str) -> Option<$enum> {
                let typed = typed.to_lowercase();
                let mut commands = $enum::ALL.iter().copied();
                commands.find(|command| command.row().names.contains(&typed.as_str()))
            }

            pub fn row(self) -> &'static SlashCommand {
                &$enum::ROWS[self as usize]
            }
        }
    };
}
