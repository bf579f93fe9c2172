//! The code of a second factor on its way to a `user_join` or `password`, and the node's question for one on its way
//! back. Both travel as frames of their own.

use std::sync::Mutex;

use chat_common::lock::lock;
use chat_protocol::ServerFrame;
use chat_protocol::requests::FactorSetup;

#[derive(Default)]
pub(crate) struct CodeExchange {
    /// With the id of the setup that it is from.
    code: Mutex<Option<(String, Option<String>)>>,
    question: Mutex<Option<ServerFrame>>,
}

impl CodeExchange {
    pub(crate) fn with(code: String, setup: Option<String>) -> CodeExchange {
        CodeExchange {
            code: Mutex::new(Some((code, setup))),
            question: Mutex::default(),
        }
    }

    pub(crate) fn take_code(&self) -> Option<(String, Option<String>)> {
        lock(&self.code).take()
    }

    pub(crate) fn ask(&self, setup: Option<FactorSetup>) {
        let setup = setup.map(Box::new);
        *lock(&self.question) = Some(ServerFrame::SecondFactorNeeded { setup });
    }

    pub(crate) fn take_question(&self) -> Option<ServerFrame> {
        lock(&self.question).take()
    }
}
