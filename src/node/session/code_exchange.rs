//! The code of a second factor on its way to a `user_join` or `password`, and the node's question for one on its way
//! back. The released requests and errors have no fields for either.

use std::sync::Mutex;

use chat_common::lock::lock;
use chat_protocol::requests::{ExtensionBody, FactorSetup};

#[derive(Default)]
pub(crate) struct CodeExchange {
    /// With the id of the setup that it is from.
    code: Mutex<Option<(String, Option<String>)>>,
    question: Mutex<Option<ExtensionBody>>,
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
        *lock(&self.question) = Some(ExtensionBody::SecondFactorNeeded { setup });
    }

    pub(crate) fn take_question(&self) -> Option<ExtensionBody> {
        lock(&self.question).take()
    }
}
