//! The pages of a client without a screen of its own, such as telnet or IRC, and what its commands mean.

use super::choice::choose_page;
use crate::ClientFrame;
use crate::requests::{UrgentAlert, UrgentMessage};
use crate::{MessageId, Uid, request};

/// Maximum remembered messages that have ended, or that neither wait for the user nor are theirs. Words can name them too.
const OTHERS_MAX: usize = 100;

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
        for message in changed {
            self.known.retain(|known| known.id != message.id);
            self.known.push(message.clone());
            self.printed.retain(|id| *id != message.id);
            let alert = message.alert_for(&is_me);
            if alert != UrgentAlert::None {
                self.printed.push(message.id.clone());
                to_print.push((message.clone(), alert));
            }
        }
        self.forget_oldest_others(is_me);
        if to_print.is_empty() && self.printed.last() != last.as_ref() {
            let next = self.waiting_for_user().pop();
            to_print.extend(next.map(|next| (next.clone(), UrgentAlert::Show)));
        }
        to_print
    }

    /// Returns the requests of `ack`: for the last printed message, for `all`, or for the one that the words mean.
    ///
    /// # Errors
    /// The lines that tell the user why nothing has changed.
    pub fn acknowledge(&self, words: &str) -> Result<Vec<ClientFrame>, String> {
        let mut waiting = self.waiting_for_user();
        let chosen = match words.trim() {
            all if all.eq_ignore_ascii_case("all") => waiting,
            "" => Vec::from_iter(waiting.pop()),
            words => vec![self.choose(words, &waiting)?],
        };
        if chosen.is_empty() {
            return Err("no page waits for you".to_owned());
        }
        let requests = chosen.into_iter().map(|message| {
            let id = Some(message.id.clone());
            request::Acknowledge { id }.into()
        });
        Ok(requests.collect())
    }

    /// Returns the message that `resolve` means: the user's newest that waits, or the one that the words mean.
    ///
    /// # Errors
    /// The lines that tell the user why nothing has changed.
    pub fn to_resolve(
        &self,
        words: &str,
        is_me: impl Fn(&Uid) -> bool,
    ) -> Result<MessageId, String> {
        let is_own = |message: &&UrgentMessage| message.state.waits() && is_me(&message.id.uid());
        let own = Vec::from_iter(self.known.iter().filter(is_own));
        let chosen = if words.trim().is_empty() {
            let newest = own.into_iter().max_by_key(|message| message.since);
            newest.ok_or("you have no open page")?
        } else {
            self.choose(words, &own)?
        };
        Ok(chosen.id.clone())
    }

    fn choose<'a>(
        &'a self,
        words: &str,
        own: &[&'a UrgentMessage],
    ) -> Result<&'a UrgentMessage, String> {
        choose_page(words, own, &self.known).map_err(|refusal| refusal.to_string())
    }

    fn waiting_for_user(&self) -> Vec<&UrgentMessage> {
        let is_printed = |message: &&UrgentMessage| self.printed.contains(&message.id);
        self.known.iter().filter(is_printed).collect()
    }

    fn forget_oldest_others(&mut self, is_me: impl Fn(&Uid) -> bool) {
        let is_other = |message: &UrgentMessage| {
            let is_own = message.state.waits() && is_me(&message.id.uid());
            !is_own && !self.printed.contains(&message.id)
        };
        let others = self.known.iter().filter(|message| is_other(message));
        let mut too_many = others.count().saturating_sub(OTHERS_MAX);
        self.known.retain(|message| {
            let is_forgotten = too_many > 0 && is_other(message);
            too_many -= usize::from(is_forgotten);
            !is_forgotten
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::paging::choice::tests::page;

    fn for_user(nonce: &str, text: &str) -> UrgentMessage {
        UrgentMessage {
            alert: Some(UrgentAlert::Notify),
            ..page(nonce, text, "open")
        }
    }

    fn acknowledged(printed: &PrintedUrgent, words: &str) -> Result<Vec<String>, String> {
        let nonce = |request| match request {
            ClientFrame::Acknowledge { id: Some(id) } => id.nonce().as_str().to_owned(),
            other => panic!("{other:?}"),
        };
        Ok(printed.acknowledge(words)?.into_iter().map(nonce).collect())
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
    fn a_page_that_has_just_ended_is_remembered_among_many_others() {
        let mut printed = PrintedUrgent::default();
        let mut pages = vec![
            for_user("slow", "SlowQueries"),
            for_user("down", "DatabaseDown"),
        ];
        pages.extend((0..10 * OTHERS_MAX).map(|number| page(&number.to_string(), "Other", "open")));
        pages.push(page("slow", "SlowQueries", "resolved"));
        printed.update(&pages, |_| false);
        assert_eq!(printed.known.len(), OTHERS_MAX + 1);
        assert_eq!(
            acknowledged(&printed, "SlowQueries").unwrap_err(),
            "nothing changed, because this page has already ended: SlowQueries\nwaiting: DatabaseDown (prometheus in alerts)"
        );
    }
}
