//! The state of `/admin`: one of the node's lists, and the screens that the user has opened from it.

use chat_protocol::MessageId;
use chat_protocol::admin::{
    ChangeReport, Credential, FieldKind, Form, FormField, FormValue, FormValues, ListName,
    Question, Row, RowDetails, Table,
};
use chat_protocol::typed_line::words_of;

use crate::input::composer::Composer;
use crate::model::live_list::Freshness;

pub(crate) const TABS: [(ListName, &str); 10] = [
    (ListName::People, "People"),
    (ListName::Invitations, "Invitations"),
    (ListName::Rooms, "Rooms"),
    (ListName::Groups, "Groups"),
    (ListName::Apps, "Apps"),
    (ListName::AuditLog, "Audit log"),
    (ListName::Settings, "Team"),
    (ListName::Status, "Status"),
    (ListName::Shifts, "On call"),
    (ListName::Pages, "Pages"),
];

#[derive(Clone, Debug)]
pub(crate) struct AdminPanel {
    /// `None` if a command has opened the panel for one change.
    pub list: Option<ListName>,
    pub filter: Composer,
    pub table: Table,
    pub loading: Loading,
    pub freshness: Freshness,
    /// The id of the row whose details were opened last.
    pub open_row: Option<String>,
    /// The selected entry of the table.
    pub at: usize,
    /// The last one is shown.
    pub screens: Vec<Screen>,
    /// How many screens the panel has opened so far.
    screens_opened: usize,
    /// The id of the request for the next screen.
    pub awaited: Option<i64>,
    pub problem: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Loading {
    Done,
    NextPage,
    /// The table does not fit the filter yet. `opens` is set if the user has pressed Enter meanwhile.
    FirstPage {
        opens: bool,
    },
}

#[derive(Clone, Debug)]
pub(crate) struct Screen {
    /// Tells this screen from one that replaces it.
    pub serial: usize,
    pub content: Content,
    pub at: usize,
    /// The first visible row of a text that does not fit.
    pub scroll: usize,
}

#[derive(Clone, Debug)]
pub(crate) enum Content {
    Details(RowDetails),
    /// With the input of each field.
    Form(Form, Vec<Composer>),
    Filters(Vec<FormField>, Vec<Composer>),
    Report(ChangeReport),
}

/// Something that the user can select.
#[derive(Clone, Copy)]
pub(crate) enum Entry<'a> {
    Row(&'a Row),
    Filters,
    Form(&'a Form),
    Field(&'a FormField, &'a Composer),
    Submit,
    Confirm(&'a Question),
    Copy(&'a Credential),
    /// Opens the thread of this message.
    Thread(&'a MessageId),
    Back(&'static str),
}

impl AdminPanel {
    pub(crate) fn new(list: Option<ListName>) -> AdminPanel {
        AdminPanel {
            list,
            filter: Composer::default(),
            table: Table::default(),
            loading: Loading::FirstPage { opens: false },
            freshness: Freshness::default(),
            open_row: None,
            at: 0,
            screens: Vec::new(),
            screens_opened: 0,
            awaited: None,
            problem: None,
        }
    }

    /// The first entry of each screen is harmless, so that sentences which were meant for a room change nothing.
    pub(crate) fn entries(&self) -> Vec<Entry<'_>> {
        let mut entries = Vec::new();
        match self.screens.last().map(|screen| &screen.content) {
            None => {
                entries.extend(self.table.actions.iter().map(Entry::Form));
                entries.extend((!self.table.filters.is_empty()).then_some(Entry::Filters));
                entries.extend(self.table.rows.iter().map(Entry::Row));
            }
            Some(Content::Details(item)) => {
                entries.push(Entry::Back("Back"));
                entries.extend(item.actions.iter().map(Entry::Form));
                entries.extend(item.thread.as_ref().map(Entry::Thread));
            }
            Some(Content::Form(Form { fields, .. }, inputs) | Content::Filters(fields, inputs)) => {
                entries.extend(
                    fields
                        .iter()
                        .zip(inputs)
                        .map(|(field, input)| Entry::Field(field, input))
                        .chain([Entry::Submit]),
                );
            }
            Some(Content::Report(ChangeReport {
                question: Some(question),
                ..
            })) => entries.extend([Entry::Back("Cancel"), Entry::Confirm(question)]),
            Some(Content::Report(report)) => {
                entries.extend(
                    report
                        .credentials
                        .iter()
                        .map(Entry::Copy)
                        .chain([Entry::Back("Done")])
                        .chain(report.actions.iter().map(Entry::Form)),
                );
            }
        }
        entries
    }

    /// Returns the index of the table's first row among its entries.
    pub(crate) fn first_row(&self) -> usize {
        self.table.actions.len() + usize::from(!self.table.filters.is_empty())
    }

    pub(crate) fn selected(&self) -> usize {
        self.screens.last().map_or(self.at, |screen| screen.at)
    }

    pub(crate) fn select(&mut self, at: usize) {
        let at = at.min(self.entries().len().saturating_sub(1));
        *self
            .screens
            .last_mut()
            .map_or(&mut self.at, |screen| &mut screen.at) = at;
    }

    pub(crate) fn push(&mut self, content: Content) {
        self.screens_opened += 1;
        self.screens.push(Screen {
            serial: self.screens_opened,
            content,
            at: 0,
            scroll: 0,
        });
    }

    /// Returns the input that takes the typed text, with its field unless it is the filter.
    pub(crate) fn input(&mut self) -> Option<(&mut Composer, Option<&FormField>)> {
        match self.screens.last_mut() {
            None => Some((&mut self.filter, None)),
            Some(Screen {
                content:
                    Content::Form(Form { fields, .. }, inputs) | Content::Filters(fields, inputs),
                at,
                ..
            }) => Some((inputs.get_mut(*at)?, fields.get(*at))),
            Some(_) => None,
        }
    }
}

/// Returns the values among which the arrow keys choose, or `None` if the user types the value.
pub(crate) fn choices(field: &FormField) -> Option<Vec<&str>> {
    match field.kind {
        FieldKind::Flag => Some(vec!["no", "yes"]),
        FieldKind::OneOf => Some(
            std::iter::once("")
                .chain(field.choices.iter().map(String::as_str))
                .collect(),
        ),
        _ => None,
    }
}

pub(crate) fn input_with(value: Option<&FormValue>) -> Composer {
    let mut input = Composer::default();
    match value {
        Some(FormValue::Flag(on)) => input.set_text(if *on { "yes" } else { "no" }),
        Some(FormValue::Text(text)) => input.set_text(text),
        Some(FormValue::Names(names)) => input.set_text(&names.join(" ")),
        None => {}
    }
    input
}

pub(crate) fn filled_in(form: &Form, inputs: &[Composer]) -> FormValues {
    let mut change = form.change.clone();
    for (field, text) in form.fields.iter().zip(inputs.iter().map(Composer::text)) {
        let value = match field.kind {
            FieldKind::Flag => FormValue::Flag(text == "yes"),
            FieldKind::SomeOf | FieldKind::Rooms | FieldKind::People => {
                FormValue::Names(words_of(&text).into_iter().map(str::to_owned).collect())
            }
            FieldKind::Text
            | FieldKind::Date
            | FieldKind::DateTime
            | FieldKind::Zone
            | FieldKind::OneOf
            | FieldKind::Person => FormValue::Text(text),
        };
        change.0.insert(field.key.clone(), value);
    }
    change
}
