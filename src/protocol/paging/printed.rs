//! The pages of a client without a screen of its own, such as telnet or IRC, and what its commands mean.

use std::collections::HashSet;

use super::ack_words::{AckIntent, AckWords};
use super::choice::{PageCommand, choose_page, list_pages, own_unresolved, taken_by};
use crate::ClientFrame;
use crate::requests::{Urgency, UrgentAlert, UrgentMessage};
use crate::{MessageId, Uid};

/// Maximum remembered messages that are resolved. Words can name them too.
const RESOLVED_MAX: usize = 100;

#[derive(Debug, Default)]
pub struct PrintedUrgent {
    /// In the order of their last changes.
    known: Vec<UrgentMessage>,
    /// Those that wait for the user, in the order in which they were printed.
    printed: Vec<MessageId>,
}

impl PrintedUrgent {
    /// Takes changed messages, and returns those to print. When the last printed one is over, the one before it is
    /// printed again, because the user acknowledges that one next.
    pub fn update(
        &mut self,
        changed: &[UrgentMessage],
        is_me: impl Fn(&Uid) -> bool,
    ) -> Vec<(UrgentMessage, UrgentAlert)> {
        let last = self.printed.last().cloned();
        let mut to_print = Vec::new();
        let ids: HashSet<_> = changed.iter().map(|message| &message.id).collect();
        self.known.retain(|known| !ids.contains(&known.id));
        self.printed.retain(|id| !ids.contains(id));
        for message in changed {
            self.known.push(message.clone());
            let alert = message.alert_for(&is_me);
            if alert != UrgentAlert::None {
                self.printed.push(message.id.clone());
                to_print.push((message.clone(), alert));
            }
        }
        self.forget_oldest_resolved();
        if to_print.is_empty() && self.printed.last() != last.as_ref() {
            let next = self.waiting_for_user().pop();
            to_print.extend(next.map(|next| (next.clone(), UrgentAlert::Show)));
        }
        to_print
    }

    /// Drops the known messages from a further answer of `urgent_messages`, which repeats those of the first.
    pub fn unknown_among(&self, listed: &[UrgentMessage]) -> Vec<UrgentMessage> {
        let known: HashSet<_> = self.known.iter().map(|message| &message.id).collect();
        let unknown = listed.iter().filter(|message| !known.contains(&message.id));
        unknown.cloned().collect()
    }

    /// Returns the lines of `pages`.
    pub fn list(&self, words: &str) -> String {
        list_pages(words, &self.known).unwrap_or_else(str::to_owned)
    }

    /// Returns the requests of `ack`: for the last printed message, for `all`, or for the one that the words mean. A time
    /// among the words snoozes, and a name hands over.
    ///
    /// # Errors
    /// The lines that tell the user why nothing has changed.
    pub fn acknowledge(
        &self,
        words: &str,
        is_me: impl Fn(&Uid) -> bool,
    ) -> Result<Vec<ClientFrame>, String> {
        let AckWords { page, intent } = AckWords::parse(words)?;
        let mut waiting = self.waiting_for_user();
        let command = intent.command();
        let chosen = match page.as_str() {
            all if all.eq_ignore_ascii_case("all") => waiting,
            words if waiting.is_empty() && intent != AckIntent::Acknowledge => {
                vec![self.choose(command, words, &taken_by(&self.known, is_me))?]
            }
            "" => Vec::from_iter(waiting.pop()),
            words => vec![self.choose(command, words, &waiting)?],
        };
        if chosen.is_empty() {
            return Err("no page waits for you".to_owned());
        }
        let requests = chosen
            .into_iter()
            .map(|message| intent.request(message, None));
        Ok(requests.collect())
    }

    /// Returns the message that `resolve` means.
    ///
    /// # Errors
    /// The lines that tell the user why nothing has changed.
    pub fn to_resolve(
        &self,
        words: &str,
        is_me: impl Fn(&Uid) -> bool,
    ) -> Result<MessageId, String> {
        let own = own_unresolved(&self.known, is_me);
        let chosen = self.choose(PageCommand::Resolve, words, &own)?;
        Ok(chosen.id.clone())
    }

    fn choose<'a>(
        &'a self,
        command: PageCommand,
        words: &str,
        own: &[&'a UrgentMessage],
    ) -> Result<&'a UrgentMessage, String> {
        choose_page(command, words, own, &self.known).map_err(|refusal| refusal.to_string())
    }

    fn waiting_for_user(&self) -> Vec<&UrgentMessage> {
        let printed: HashSet<_> = self.printed.iter().collect();
        let is_printed = |message: &&UrgentMessage| printed.contains(&message.id);
        self.known.iter().filter(is_printed).collect()
    }

    fn forget_oldest_resolved(&mut self) {
        let is_resolved = |message: &UrgentMessage| message.state == Urgency::Resolved;
        let resolved = self.known.iter().filter(|message| is_resolved(message));
        let mut too_many = resolved.count().saturating_sub(RESOLVED_MAX);
        self.known.retain(|message| {
            let is_forgotten = too_many > 0 && is_resolved(message);
            too_many -= usize::from(is_forgotten);
            !is_forgotten
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::paging::choice::tests::page;
    use crate::requests::NamedUser;

    fn for_user(nonce: &str, text: &str) -> UrgentMessage {
        UrgentMessage {
            alert: Some(UrgentAlert::Notify),
            ..page(nonce, text, "open")
        }
    }

    fn acknowledged(printed: &PrintedUrgent, words: &str) -> Result<Vec<String>, String> {
        let nonce = |request| match request {
            ClientFrame::Acknowledge { id: Some(id), .. } => id.nonce().as_str().to_owned(),
            other => panic!("{other:?}"),
        };
        let requests = printed.acknowledge(words, |_| false)?;
        Ok(requests.into_iter().map(nonce).collect())
    }

    #[test]
    fn ack_with_a_time_snoozes_the_waiting_page_or_else_the_one_that_the_user_has_taken() {
        let mut printed = PrintedUrgent::default();
        let snoozed =
            |printed: &PrintedUrgent| match &printed.acknowledge("30m", |_| true).unwrap()[..] {
                [ClientFrame::Snooze { id, until, .. }] => format!("{} {until}", id.nonce()),
                other => panic!("{other:?}"),
            };
        let taken = UrgentMessage {
            acknowledged_by: Some(NamedUser {
                name: "ann".to_owned(),
                uid: Uid::parse("uidann").unwrap(),
            }),
            ..page("cert", "CertExpiry", "acknowledged")
        };
        printed.update(&[taken], |_| true);
        assert_eq!(snoozed(&printed), "cert 30m");
        printed.update(&[for_user("down", "DatabaseDown")], |_| true);
        assert_eq!(snoozed(&printed), "down 30m");
    }

    #[test]
    fn ack_takes_the_last_printed_page_or_all_or_the_named_one() {
        let mut printed = PrintedUrgent::default();
        let pages = [
            for_user("slow", "SlowQueries"),
            for_user("down", "DatabaseDown"),
        ];
        printed.update(&pages, |_| false);
        assert_eq!(acknowledged(&printed, "").unwrap(), ["down"]);
        assert_eq!(acknowledged(&printed, "ALL").unwrap(), ["slow", "down"]);
        assert_eq!(acknowledged(&printed, "SlowQueries").unwrap(), ["slow"]);
    }

    #[test]
    fn unresolved_pages_and_one_that_has_just_ended_are_remembered_among_many_others() {
        let mut printed = PrintedUrgent::default();
        let mut pages = vec![
            for_user("slow", "SlowQueries"),
            for_user("down", "DatabaseDown"),
        ];
        pages.push(page("cert", "CertExpiry", "acknowledged"));
        pages.extend(
            (0..10 * RESOLVED_MAX).map(|number| page(&number.to_string(), "Other", "resolved")),
        );
        printed.update(&pages, |_| false);
        printed.update(&[page("slow", "SlowQueries", "resolved")], |_| false);
        assert_eq!(printed.known.len(), RESOLVED_MAX + 2);
        assert_eq!(printed.to_resolve("cert", |_| false).unwrap(), pages[2].id);
        assert_eq!(
            acknowledged(&printed, "SlowQueries").unwrap_err(),
            "nothing changed, because this page has already ended: SlowQueries\nwaiting: DatabaseDown (prometheus in alerts)"
        );
    }
}
